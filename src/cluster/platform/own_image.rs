//! Images that are built from a Dockerfile of the repository.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use super::beside::{ending_of_recipe, is_called_after, is_ending_for_users, is_foreign, is_java_build, is_private};
use super::process::BARE;
use super::repositories::Repository;
use super::shells::has_dash;
use crate::cluster::{Cluster, ContainerRef, Image, Purpose};
use crate::hook::{self, Call, Dockerfile};
use crate::model::{Body, Container, Object};
use crate::source::folder_of;

/// What the image of a container starts.
pub(super) struct OwnImage {
    /// The Dockerfile's path in the repository.
    pub(super) path: String,
    /// The line that says it.
    pub(super) line: u32,
    pub(super) words: Vec<String>,
    /// Whether `sh` is dash there.
    pub(super) has_dash: bool,
}

/// Folders that say nothing about what is built in them.
const PLAIN_FOLDERS: &[&str] = &["docker", "build", "container", "containers", "deploy", "deployment", "images", "src"];
/// Endings of Dockerfiles that are not for users, or only help to build others.
const OTHER_ENDS: &[&str] =
    &["dev", "development", "local", "test", "tests", "ci", "debug", "base", "builder", "build", "quick", "e2e"];
/// What variables are called that hold a commit, or the number of a build.
const COMMITS: &[&str] = &["SHA", "COMMIT", "REVISION", "BUILD"];
/// Folders of what comes from elsewhere.
const VENDORED: &[&str] = &["vendor", "third_party", "third-party"];

impl Cluster<'_> {
    /// What the image of a container starts, if it is certain which Dockerfile of the repository it is built from.
    pub(super) fn own_image(&self, container: ContainerRef<'_>) -> Option<OwnImage> {
        let (path, recipe) = self.own_recipe(container)?;
        let base = Image::parse(&recipe.base);
        let (line, words) = start(&recipe, &base)?;
        Some(OwnImage { path, line, words, has_dash: has_dash(&base) && !self.sh_gives_way(container) })
    }

    /// Whether the Dockerfile that the image of a container is built from has one of some words.
    pub(super) fn recipe_has(&self, container: ContainerRef<'_>, words: &[&str]) -> bool {
        self.recipe_text(container).is_some_and(|(_, text)| words.iter().any(|word| text.contains(word)))
    }

    /// That Dockerfile's path and text.
    pub(super) fn recipe_text(&self, container: ContainerRef<'_>) -> Option<(String, String)> {
        let (repository, path) = self.recipe_path(container)?;
        self.read(&repository, &path).map(|text| (path, text))
    }

    /// Its repository, and its path there.
    pub(super) fn recipe_path(&self, container: ContainerRef<'_>) -> Option<(Arc<Repository>, String)> {
        let repository = self.repository(container)?;
        let image = Image::parse(container.container.image_or_pattern()?);
        let only = || match *recipes(&repository) {
            [(path, title)] if title == repository.name => Some(path),
            _ => None,
        };
        let path = if self.awaits_image(container) { only() } else { self.recipe_of(&image, &repository) }?.to_owned();
        Some((repository, path))
    }

    /// The build of Maven or Gradle in the folder that a container's image is called after, and its repository.
    pub(super) fn java_build_of(&self, container: ContainerRef<'_>) -> Option<(Arc<Repository>, String)> {
        let repository = self.repository(container)?;
        let image = Image::parse(container.container.image_or_pattern()?);
        let names = [Some(image.name), part_of(&image, &repository)];
        let is_its = |path: &&String| {
            let title = path.rsplit('/').nth(1).unwrap_or(&repository.name);
            is_java_build(path) && names.iter().flatten().any(|name| name.eq_ignore_ascii_case(title))
        };
        let path = repository.files.iter().find(is_its)?.clone();
        Some((repository, path))
    }

    /// What is set in the image of a container, unless the container sets it anew: the variables of its Dockerfile, and the
    /// settings of a program in Java.
    pub(in crate::cluster) fn built_in_settings(&self, container: ContainerRef<'_>) -> Vec<String> {
        let Some((repository, path)) = self.recipe_path(container) else { return Vec::new() };
        let recipe = self.read(&repository, &path).and_then(|text| hook::dockerfile(&text));
        let variables = recipe.into_iter().flat_map(|it| it.variables);
        let variables = variables.filter(|(name, _)| container.takes_default(name));
        let builds = repository.files.iter().filter(|it| is_java_build(it)).map(|it| folder_of(it));
        let build = builds.filter(|it| Path::new(&path).starts_with(it)).max_by_key(|it| it.len());
        let files = ["properties", "yaml", "yml"].into_iter().filter_map(|ending| {
            let file = format!("{}/src/main/resources/application.{ending}", build?);
            self.read(&repository, file.trim_start_matches('/'))
        });
        variables.map(|(name, value)| format!("{name}={value}")).chain(files).collect()
    }

    /// Whether whoever installs a chart names the image of a container that is alone in its pod. It has no repository, or the one
    /// that `helm create` writes and is no nginx: it has no settings for one, and other ports.
    pub(super) fn awaits_image(&self, container: ContainerRef<'_>) -> bool {
        let is_no_nginx = || {
            !container.mounts.iter().any(|it| it.path.contains("nginx"))
                && !container.ports.is_empty()
                && container.ports.iter().all(|it| it.port.known().is_some_and(|port| *port != 80))
        };
        let is_open = |it: &ContainerRef<'_>| {
            it.image_or_pattern().is_some_and(|it| it.starts_with(':') || Image::parse(it).name.starts_with("__"))
        };
        // Several without a command start different programs, so they are different images.
        let is_one_image = || {
            let all = self.all_workloads().flat_map(|it| self.containers(it));
            all.filter(|it| is_open(it) && it.words().next().is_none()).nth(1).is_none()
        };
        let is_of_helm = || container.image().is_some_and(|it| it.starts_with("nginx:")) && is_no_nginx();
        self.is_chart
            && (is_open(&container) && is_one_image() || is_of_helm())
            && self.containers(container.workload).count() == 1
    }

    /// The Dockerfile of the repository that the image of a container is certainly built from, with its path. SIGTERM stops
    /// what it starts.
    pub(super) fn own_recipe(&self, container: ContainerRef<'_>) -> Option<(String, Dockerfile)> {
        let image = Image::parse(container.container.image_or_pattern()?);
        let (path, text) = self.recipe_text(container)?;
        let recipe = hook::dockerfile(&text)?;
        // Who builds upon the image of the same name may have published neither.
        let is_upon_own = Image::parse(&recipe.base).name == image.name;
        let stops_by_term = matches!(recipe.stop_signal.as_deref(), None | Some("SIGTERM" | "TERM" | "15"));
        (!is_upon_own && recipe.takes_files && stops_by_term).then_some((path, recipe))
    }

    /// The Dockerfile that tells what the image of a container is built upon. Variants start the same, upon other bases.
    pub(super) fn recipe_with_base(&self, container: ContainerRef<'_>) -> Option<(String, Dockerfile)> {
        const VARIANTS: &[&str] =
            &["alpine", "busybox", "debian", "debug", "dev", "full", "shell", "slim", "ubi", "ubuntu"];
        let (path, recipe) = self.own_recipe(container).or_else(|| self.recipe_by_program(container))?;
        let image = Image::parse(container.container.image_or_pattern()?);
        let is_variant =
            image.tag.unwrap_or("").split(|it: char| !it.is_ascii_alphabetic()).any(|it| VARIANTS.contains(&it));
        // A last stage that starts nothing is there to hand files out.
        let program = recipe.program()?;
        let is_namesake = program == image.name
            || path.contains(image.name)
            || image.name.contains(&self.repository(container)?.name.to_ascii_lowercase());
        // A release in a private registry may be a copy of what others have published.
        let is_own = is_namesake || !image.tag.is_some_and(|tag| tag.contains('.'));
        (is_own && !is_variant && !recipe.base.contains('$')).then_some((path, recipe))
    }

    /// The only Dockerfile of a small repository that builds and starts a program with the name of a container's image.
    fn recipe_by_program(&self, container: ContainerRef<'_>) -> Option<(String, Dockerfile)> {
        /// Each is read for each container.
        const MOST: usize = 8;
        let image = Image::parse(container.container.image_or_pattern()?);
        let is_official = !image.repository.contains('/') && image.tag.is_some_and(|tag| tag != "latest");
        let repository = self.repository(container).filter(|_| !is_official)?;
        let recipes = Some(recipes(&repository)).filter(|all| all.len() <= MOST)?;
        let texts = recipes.into_iter().filter_map(|(path, _)| Some((path, self.read(&repository, path)?)));
        let mut naming = texts.filter(|(_, text)| text.contains(image.name));
        let (path, text) = naming.next().filter(|_| naming.next().is_none())?;
        // It may take the program from the very image that others have published.
        let is_taken = image.repository.contains('/') && text.contains(image.repository)
            || text.contains(&format!("{}:", image.name));
        let recipe = hook::dockerfile(&text).filter(|it| it.takes_files && it.program() == Some(image.name))?;
        (!is_taken).then(|| (path.to_owned(), recipe))
    }

    /// Whether the image of a container is one with such a name, or built upon one to start its program.
    pub(in crate::cluster) fn is_upon(&self, container: ContainerRef<'_>, is_meant: impl Fn(&str) -> bool) -> bool {
        let starts = |call: &Call| {
            let words = call.words.iter().flat_map(|word| word.split_whitespace());
            words.map(|word| word.rsplit('/').next().unwrap_or(word)).any(&is_meant)
        };
        container.image_name().is_some_and(&is_meant)
            || self.own_recipe(container).is_some_and(|(_, recipe)| {
                let is_as_below = recipe.entrypoint.is_none() && recipe.command.as_ref().is_none_or(starts);
                is_as_below && is_meant(Image::parse(&recipe.base).name)
            })
    }

    /// Whether the image of a container is built upon one without programs: by its Dockerfile, by those that are called
    /// as its name ends, or by each of the project where nothing tells which one it is.
    pub(super) fn is_built_bare(&self, container: ContainerRef<'_>, is_bare: impl Fn(&Image<'_>) -> bool) -> bool {
        let Some(image) = container.container.image_or_pattern().map(Image::parse) else { return false };
        let Some(repository) = self.repository(container) else { return false };
        let ends_bare = |path: &str| {
            // A program may be copied from elsewhere.
            let text = self.read(&repository, path).filter(|text| !text.contains("busybox") && !text.contains("sleep"));
            text.and_then(|text| hook::base_for_users(&text)).is_some_and(|base| is_bare(&Image::parse(&base)))
        };
        if let Some(path) = self.recipe_of(&image, &repository) {
            return ends_bare(path);
        }
        let recipes = recipes(&repository);
        let titles: Vec<&str> = recipes.iter().map(|(_, title)| *title).collect();
        let is_alike = is_called_like(&image, &repository, &titles);
        let part = titles.iter().filter(|title| ends_in(image.name, title)).max_by_key(|title| title.len());
        if let Some(part) = part.filter(|_| is_alike || !is_foreign(&image)) {
            return recipes.iter().filter(|(_, title)| title == part).all(|(path, _)| ends_bare(path));
        }
        !recipes.is_empty() && is_alike && recipes.iter().all(|(path, _)| ends_bare(path))
    }

    /// Whether a container's arguments may go to dumb-init, which signals all that it has started: it is the entrypoint of a
    /// Dockerfile of the repository.
    pub(super) fn may_start_by_dumb_init(&self, container: ContainerRef<'_>) -> bool {
        let Some(repository) = self.repository(container).filter(|_| container.command.is_none()) else { return false };
        recipes(&repository).iter().any(|(path, _)| {
            let entrypoint = self.read(&repository, path).and_then(|text| hook::dockerfile(&text)?.entrypoint);
            entrypoint.is_some_and(|call| call.words.first().is_some_and(|program| program.ends_with("dumb-init")))
        })
    }

    /// The Dockerfile of an image: the one that is called alike, the only one where the project has one image, or the one that
    /// is called as no other image ends.
    fn recipe_of<'r>(&self, image: &Image<'_>, repository: &'r Repository) -> Option<&'r str> {
        let recipes = recipes(repository);
        let part = part_of(image, repository);
        let is_own = !is_foreign(image) || is_called_after(image, repository) || part.is_some();
        let is_called = |title: &str| {
            title.eq_ignore_ascii_case(image.name) || part.is_some_and(|part| title.eq_ignore_ascii_case(part))
        };
        let mut named = recipes.iter().filter(|(_, title)| is_called(title));
        match (named.next(), named.next(), recipes.as_slice()) {
            (Some((path, _)), None, _) if is_own => Some(path),
            (None, _, [(path, _)]) if self.is_built_here(image) && self.is_only_image(image) => Some(path),
            (None, ..) if self.is_built_here(image) && shares_word(image.name, &repository.name) => {
                let mut fitting = recipes.iter().filter(|(_, title)| ends_in(image.name, title));
                let (path, title) = fitting.next().filter(|_| fitting.next().is_none())?;
                let mut others = self.own_names().iter().filter(|name| !name.eq_ignore_ascii_case(image.name));
                (!others.any(|name| name == title || ends_in(name, title))).then_some(path)
            }
            _ => None,
        }
    }

    /// Whether an image is built for this project alone, as it says itself, or the same one with another tag.
    fn is_built_here(&self, image: &Image<'_>) -> bool {
        let built = self.beside.as_ref().map(|beside| &beside.images.built);
        is_built_here(image) || built.is_some_and(|built| built.contains(image.repository))
    }

    /// Whether the project runs no other image that could be its own.
    fn is_only_image(&self, image: &Image<'_>) -> bool {
        self.own_names().iter().all(|name| name.eq_ignore_ascii_case(image.name))
    }

    fn own_names(&self) -> &[String] {
        self.beside.as_ref().map_or(&[], |beside| &beside.images.names)
    }
}

impl ContainerRef<'_> {
    /// Whether it certainly leaves a variable as its image has it.
    pub(super) fn takes_default(&self, variable: &str) -> bool {
        self.config_env.is_empty() && self.env.iter().all(|it| it.name != variable)
    }
}

/// The images that a project may have built itself.
pub(crate) struct OwnImages {
    /// The names of all of them.
    names: Vec<String>,
    /// The repositories of those that are built for it alone, as one of their tags tells.
    built: BTreeSet<String>,
}

/// The images that a project may have built itself.
pub(crate) fn perhaps_own<'o>(objects: impl Iterator<Item = &'o Object>) -> OwnImages {
    let templates = objects.filter_map(|object| match &object.body {
        Body::Workload(workload) => workload.template.as_ref(),
        _ => None,
    });
    let containers =
        templates.flat_map(|template| template.spec.containers.iter().chain(&template.spec.init_containers));
    let images: Vec<Image<'_>> = containers.filter_map(Container::image_or_pattern).map(Image::parse).collect();
    let own = images.iter().filter(|image| image.version().is_empty() || is_private(image));
    let mut names: Vec<String> = own.map(|image| image.name.to_owned()).collect();
    names.sort();
    names.dedup();
    let built = images.iter().filter(|image| is_built_here(image)).map(|image| image.repository.to_owned()).collect();
    OwnImages { names, built }
}

/// The Dockerfiles of a repository, each with what it builds.
fn recipes(repository: &Repository) -> Vec<(&str, &str)> {
    repository.files.iter().filter_map(|path| Some((path.as_str(), title(path, repository)?))).collect()
}

/// Whether a folder has one Dockerfile at most.
pub(super) fn is_only_recipe_in(repository: &Repository, folder: &str) -> bool {
    recipes(repository).iter().filter(|(path, _)| Path::new(path).starts_with(folder)).count() <= 1
}

/// What is built by a Dockerfile: its ending, its folder, or the repository; `None` for those that serve other ends.
fn title<'r>(path: &'r str, repository: &'r Repository) -> Option<&'r str> {
    let folders = folder_of(path);
    let is_other = |folder: &str| Purpose::of_folder(folder) != Purpose::Use || VENDORED.contains(&folder);
    let has_other_end =
        |it: &str| it.to_ascii_lowercase().rsplit(['-', '_']).next().is_some_and(|it| OTHER_ENDS.contains(&it));
    let ending = ending_of_recipe(path).filter(|it| !has_other_end(it) && !folders.split('/').any(is_other))?;
    let ending = if ending == "k8s" { "" } else { ending };
    let is_name = |it: &&str| !it.is_empty() && !is_ending_for_users(it);
    let folders = folders.rsplit('/').map(|it| it.trim_start_matches('.')).filter(|it| !PLAIN_FOLDERS.contains(it));
    Some([ending].into_iter().chain(folders).find(is_name).unwrap_or(&repository.name))
}

/// The part of the project that an image is called after: `backend` for `example/shop-backend` in `shop`.
fn part_of<'i>(image: &Image<'i>, repository: &Repository) -> Option<&'i str> {
    let project = image.name.get(..repository.name.len()).filter(|start| !start.is_empty())?;
    let part = image.name.get(project.len()..)?.strip_prefix(['-', '_'])?;
    (project.eq_ignore_ascii_case(&repository.name) && image.repository.contains('/')).then_some(part)
}

/// Whether the name of an image ends in what a Dockerfile builds: `shop-api`.
fn ends_in(image: &str, title: &str) -> bool {
    image.strip_suffix(title).is_some_and(|rest| rest.ends_with(['-', '_']))
}

/// Whether the name of an image has a word of a project's in front of its last one. A private registry has copies of what
/// others have published, too.
fn shares_word(image: &str, project: &str) -> bool {
    let mut words = image.rsplit(['-', '_']).skip(1);
    words.any(|word| project.split(['-', '_']).any(|it| it.eq_ignore_ascii_case(word)))
}

/// Whether each word of an image's name, and of whose it is, is one of the project's name or of what it builds:
/// `harbour/tide-api` in `harbour-tide`, which has an `api.Dockerfile`.
fn is_called_like(image: &Image<'_>, repository: &Repository, titles: &[&str]) -> bool {
    let words = |name: &str| name.to_ascii_lowercase().split(['-', '_', '/']).map(str::to_owned).collect::<Vec<_>>();
    let known: Vec<String> = titles.iter().copied().chain([repository.name.as_str()]).flat_map(words).collect();
    image.repository.contains('/') && words(image.last(2)).iter().all(|word| known.contains(word))
}

/// Whether an image is built for this project alone: it is in a private registry, its tag is a commit, or who builds it
/// fills in the commit or all of it, as in `$IMAGE`.
fn is_built_here(image: &Image<'_>) -> bool {
    let is_commit = |part: &str| {
        part.len() >= 7
            && part.chars().all(|c| matches!(c, '0'..='9' | 'a'..='f'))
            && part.contains(|c: char| c.is_ascii_digit())
            && part.contains(|c: char| c.is_ascii_alphabetic())
    };
    let is_filled_in = |tag: &str| {
        let tag = tag.to_ascii_uppercase();
        (tag.contains(['$', '{', '<', '@', '%']) || tag.starts_with("__"))
            && COMMITS.iter().any(|word| tag.contains(word))
    };
    let is_variable = |name: &str| name.starts_with('$') && !name.contains('/');
    is_private(image)
        || is_variable(image.repository)
        || image.tag.is_some_and(is_filled_in)
        || image.repository.contains('/') && image.tag.is_some_and(|tag| tag.split(['-', '_']).any(is_commit))
}

/// The line that says what an image starts, and its words. An image below it that is not known may have an entrypoint.
pub(super) fn start(recipe: &Dockerfile, base: &Image<'_>) -> Option<(u32, Vec<String>)> {
    let words = |call: &Option<Call>| call.as_ref().map_or_else(Vec::new, |call| call.words.clone());
    match &recipe.entrypoint {
        Some(call) if call.is_shell_form => Some((call.line, call.words.clone())),
        Some(call) => Some((call.line, [call.words.clone(), words(&recipe.command)].concat())),
        None if BARE.iter().any(|name| base.is_official(name)) => {
            recipe.command.as_ref().map(|call| (call.line, call.words.clone()))
        }
        None => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dockerfiles_are_called_after_their_endings_and_folders() {
        let repository = Repository { name: "tide".to_owned(), ..Repository::default() };
        for (path, expected) in [
            ("Dockerfile", Some("tide")),
            ("docker/Dockerfile", Some("tide")),
            ("docker/production/Dockerfile", Some("tide")),
            ("api/docker/Dockerfile.prod", Some("api")),
            ("docker/web.Dockerfile", Some("web")),
            ("Dockerfile-prod", Some("tide")),
            ("DockerfileProd", Some("tide")),
            (".deploy/prod.dockerfile", Some("tide")),
            ("Dockerfile_web", Some("web")),
            ("web/dockerfile", Some("web")),
            ("dockerfile.go", None),
            ("Dockerfile-web-Dev", None),
            ("Dockerfile.dev", None),
            ("tests/Dockerfile", None),
            ("vendor/app/Dockerfile", None),
            ("run.sh", None),
        ] {
            assert_eq!(title(path, &repository), expected, "{path}");
        }
    }

    #[test]
    fn images_are_called_like_what_a_project_builds() {
        let repository = Repository { name: "harbour-tide".to_owned(), ..Repository::default() };
        let is_like = |image| is_called_like(&Image::parse(image), &repository, &["api", "jobs"]);
        assert!(is_like("harbour/tide-api:1.2.3") && is_like("ghcr.io/harbour/jobs"));
        assert!(!is_like("example/tide-api:1.2.3") && !is_like("tide"));
    }

    #[test]
    fn images_are_called_after_parts_of_a_project() {
        let repository = Repository { name: "tide".to_owned(), ..Repository::default() };
        for (image, part) in [
            ("ghcr.io/example/tide-api:1.2.3", Some("api")),
            ("example/Tide_jobs", Some("jobs")),
            ("example/tide", None),
            ("example/tides-api", None),
            ("tide-api", None),
            ("example/ebb-api", None),
        ] {
            assert_eq!(part_of(&Image::parse(image), &repository), part, "{image}");
        }
    }

    #[test]
    fn commits_and_private_registries_tell_own_images() {
        for (image, own) in [
            ("example/tide:3f2c1ab", true),
            ("gcr.io/harbour/tide:b82c43f-8e245c42", true),
            ("1.dkr.ecr.eu-west-1.amazonaws.com/tide:latest", true),
            ("example/tide:$(GIT_COMMIT_SHA)", true),
            ("${TIDE_IMAGE}", true),
            ("example/tide:build_12", false),
            ("example/tide:${TIDE_VERSION}", false),
            ("${REGISTRY}/tide", false),
            ("example/tide:latest", false),
            ("example/tide:20240102", false),
            ("tide:3f2c1ab", false),
        ] {
            assert_eq!(is_built_here(&Image::parse(image)), own, "{image}");
        }
    }
}
