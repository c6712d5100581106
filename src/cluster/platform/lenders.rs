//! Containers that the others of their pod need though they declare no port: for a way to other servers, or for their files.

use super::image::name_and_words;
use crate::cluster::{Cluster, ContainerRef};
use crate::model::{Container, Propagation};

impl Cluster<'_> {
    /// Whether a container keeps a tunnel open for the others of its pod, or a file system mounted.
    pub(in crate::cluster) fn lends_to_siblings(&self, container: ContainerRef<'_>) -> bool {
        leads_outside(container.container) || self.mounts_for_siblings(container)
    }

    /// Whether what a container mounts in a volume shows in another one, as with s3fs or rclone.
    /// Source: kubernetes `core/v1/types.go`, `MountPropagationMode`.
    fn mounts_for_siblings(&self, container: ContainerRef<'_>) -> bool {
        let mut lent = container.mounts.iter().filter(|mount| mount.propagation == Propagation::Bidirectional);
        lent.any(|lent| {
            let others = self.containers(container.workload).filter(|other| other.index != container.index);
            let mut mounts = others.flat_map(|other| &other.container.mounts);
            mounts.any(|mount| mount.volume == lent.volume && mount.propagation == Propagation::HostToContainer)
        })
    }
}

/// Whether a container passes on what the others of its pod send. The same programs also lead into a pod.
/// Source: the READMEs of jnovack/autossh, ghostunnel/ghostunnel and alpine-docker/socat.
fn leads_outside(container: &Container) -> bool {
    let words: Vec<&str> = name_and_words(container).collect();
    let behind =
        |program: &'static str| words.iter().copied().skip_while(move |word| word.rsplit('/').next() != Some(program));
    let forwards_locally = |word: &str| ["-L", "-NL", "-fNL"].iter().any(|flag| word.starts_with(flag));
    let dials_out = |word: &str| {
        let word = word.to_ascii_lowercase();
        let address = ["tcp:", "tcp4:", "tcp-connect:", "openssl:"].iter().find_map(|kind| word.strip_prefix(kind));
        address.is_some_and(|address| !address.starts_with("localhost") && !address.starts_with("127."))
    };
    container.image_name() == Some("gluetun")
        || behind("ssh").chain(behind("autossh")).any(forwards_locally)
        || behind("socat").any(dials_out)
        || behind("ghostunnel").any(|word| word == "client")
        || behind("kubectl").any(|word| word == "port-forward")
}
