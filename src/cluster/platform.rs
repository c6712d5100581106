//! What is known about what manifests run on and with: Kubernetes, its versions and nodes, images, meshes, load balancers.

mod alone;
mod asked_again;
pub(super) mod beside;
pub(super) mod data;
pub(super) mod deaf;
pub(super) mod evict;
pub(super) mod features;
pub(super) mod habits;
pub(super) mod idle;
pub(super) mod image;
pub(super) mod ingress_controller;
pub(super) mod load_balancer;
pub(super) mod mesh;
pub(super) mod mounted;
pub(super) mod own_image;
mod packed;
pub(super) mod pin;
pub(super) mod process;
pub(super) mod refusal;
pub(super) mod rejected;
pub(super) mod run_time;
pub(super) mod served;
pub(super) mod shellless;
pub(super) mod spot;
pub(super) mod stores;
pub(super) mod unready;
pub(super) mod work;
