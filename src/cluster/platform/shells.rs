//! Which shell `sh` is in an image. dash stays in front of its last command; bash and busybox's ash give way to it.

use crate::cluster::{Cluster, ContainerRef, Image};
use crate::hook;

/// Official images with Debian or Ubuntu, unless their tag names something else.
const OF_DEBIAN: &[&str] = &["debian", "ubuntu", "eclipse-temurin", "golang", "nginx", "node", "python", "ruby"];
/// What their tags name then, or releases with another dash than those of today.
const OTHER_SYSTEMS: &[&str] = &[
    "alpine",
    "windows",
    "nanoserver",
    "ubi",
    "jessie",
    "stretch",
    "buster",
    "bullseye",
    "trusty",
    "xenial",
    "bionic",
    "focal",
    "jammy",
    "14.04",
    "16.04",
    "18.04",
    "20.04",
    "22.04",
    "$",
];

/// How a Dockerfile makes bash its `sh`.
const TO_BASH: &[&str] = &["bash /bin/sh", "dpkg-reconfigure dash"];

impl Cluster<'_> {
    /// Whether the image of a container has dash for its `sh`, by its name or by the base in its Dockerfile.
    pub(super) fn is_of_debian(&self, container: ContainerRef<'_>) -> bool {
        let by_recipe = || self.recipe_with_base(container).is_some_and(|(_, it)| has_dash(&Image::parse(&it.base)));
        container.image().is_some_and(|image| has_dash(&Image::parse(image)))
            || by_recipe() && !self.sh_gives_way(container)
    }

    /// Whether it has bash or busybox for that, by its name or by its Dockerfile.
    pub(super) fn sh_gives_way(&self, container: ContainerRef<'_>) -> bool {
        let has_other = |image: &str| has_busybox(image) || is_of_red_hat(image);
        container.image().is_some_and(has_other)
            || self.recipe_text(container).is_some_and(|(_, text)| {
                TO_BASH.iter().any(|it| text.contains(it))
                    || hook::base_for_users(&text).is_some_and(|it| has_other(&it))
            })
    }
}

pub(super) fn has_dash(base: &Image<'_>) -> bool {
    let tag = base.tag.unwrap_or("");
    OF_DEBIAN.iter().any(|name| base.is_official(name)) && !OTHER_SYSTEMS.iter().any(|part| tag.contains(part))
}

/// Whether the `sh` of an image is busybox's.
fn has_busybox(image: &str) -> bool {
    let image = Image::parse(image);
    ["alpine", "busybox"].iter().any(|name| image.name == *name || image.tag.is_some_and(|tag| tag.contains(name)))
        || image.repository.ends_with("alpine/socat")
        || ["eclipse-mosquitto", "netshoot"].contains(&image.name)
}

/// Whether an image is one of Red Hat's or their like, whose `sh` is bash, or built upon one as Confluent's are from version 6 on.
/// Source: confluentinc/common-docker `base/Dockerfile.ubi8`.
fn is_of_red_hat(image: &str) -> bool {
    const ALIKE: &[&str] =
        &["almalinux", "amazoncorretto", "amazonlinux", "centos", "fedora", "oraclelinux", "rockylinux"];
    ALIKE.contains(&Image::parse(image).name)
        || ["registry.access.redhat.com/", "registry.redhat.io/"].iter().any(|registry| image.starts_with(registry))
        || image.contains("confluentinc/cp-") && Image::parse(image).version().first().is_none_or(|major| *major >= 6)
}
