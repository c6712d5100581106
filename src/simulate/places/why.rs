//! Why a pod finds no node.

use crate::simulate::state::Workload;

/// Why a node does not take a pod.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Why {
    /// It is cordoned.
    Cordoned,
    /// A taint.
    Taint,
    /// The labels of the node, or its name.
    Affinity,
    /// A port of the host is taken.
    Port,
    /// There is no room for another pod.
    Pods,
    /// No CPU is left.
    Cpu,
    /// No memory is left.
    Memory,
    /// Another resource is used up: its place in the needs of the workload.
    Other(u32),
    /// The volume cannot be reached from there.
    Volume,
    /// Another pod has the volume for itself.
    VolumeInUse,
    /// `topologySpreadConstraints`
    Spread,
    /// The pod's own anti-affinity.
    Apart,
    /// The anti-affinity of pods that are there.
    KeptOff,
    /// Its affinity to other pods.
    Together,
}

impl Why {
    /// In the words of the scheduler.
    pub fn said(self, workload: &Workload) -> String {
        let text = match self {
            Self::Cordoned => "were unschedulable",
            Self::Taint => "had untolerated taint(s)",
            Self::Affinity => "didn't match Pod's node affinity/selector",
            Self::Port => "didn't have free ports for the requested pod ports",
            Self::Pods => "Too many pods",
            Self::Cpu => "Insufficient cpu",
            Self::Memory => "Insufficient memory",
            Self::Other(place) => {
                let name = workload.needs.others.get(place as usize).map_or("", |(name, _)| name.as_str());
                return format!("Insufficient {name}");
            }
            Self::Volume => "didn't match PersistentVolume's node affinity",
            Self::VolumeInUse => {
                "has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode"
            }
            Self::Spread => "didn't match pod topology spread constraints",
            Self::Apart => "didn't match pod anti-affinity rules",
            Self::KeptOff => "didn't satisfy existing pods anti-affinity rules",
            Self::Together => "didn't match pod affinity rules",
        };
        text.to_owned()
    }

    /// In words for people.
    pub fn plainly(self, workload: &Workload) -> String {
        let text = match self {
            Self::Cordoned => "the others are cordoned",
            Self::Taint => "it does not tolerate their taints",
            Self::Affinity => "it asks for a node that is gone",
            Self::Port => "its port is taken",
            Self::Pods | Self::Cpu | Self::Memory => "they are full",
            Self::Other(place) => {
                let name = workload.needs.others.get(place as usize).map_or("", |(name, _)| name.as_str());
                return format!("no `{name}` is left");
            }
            Self::Volume => "its volume is elsewhere",
            Self::VolumeInUse => "its volume is in use",
            Self::Spread if workload.needs.spread.iter().any(|it| it.min_domains > 1) => {
                "its strict spreading counts cordoned nodes, or finds fewer places than `minDomains`"
            }
            Self::Spread => "its strict spreading counts cordoned nodes",
            Self::Apart | Self::KeptOff => "its pods may not share a node",
            Self::Together => "the pods that it has to be with are elsewhere",
        };
        text.to_owned()
    }
}
