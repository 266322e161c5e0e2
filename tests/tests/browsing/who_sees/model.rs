//! Who is meant to see what, written down without any code of the product.

use std::collections::BTreeSet;

pub(super) type Names = BTreeSet<String>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    Viewer,
    Uploader,
    Editor,
    Admin,
}

#[derive(Clone, Debug)]
pub(super) struct Person {
    pub(super) name: String,
    pub(super) role: Role,
    /// Each with `group:` before it.
    pub(super) groups: Names,
    pub(super) only: Option<Names>,
}

#[derive(Clone, Debug)]
pub(super) struct Video {
    pub(super) id: String,
    pub(super) title: String,
    pub(super) owner: String,
    pub(super) folder: String,
    pub(super) viewers: Option<Names>,
}

/// The viewers of a folder. Those of an uploader hold only for its own videos.
#[derive(Clone, Debug)]
pub(super) struct Rule {
    pub(super) folder: String,
    pub(super) owner: Option<String>,
    pub(super) viewers: Names,
}

#[derive(Clone, Debug)]
pub(super) enum Shared {
    Video(String),
    Folder(String),
}

#[derive(Clone, Debug)]
pub(super) struct Link {
    /// `/s/SECRET`.
    pub(super) path: String,
    pub(super) maker: usize,
    pub(super) shared: Shared,
    /// Whether what it shares was restricted after it was made.
    pub(super) is_stopped: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Model {
    pub(super) people: Vec<Person>,
    pub(super) videos: Vec<Video>,
    pub(super) rules: Vec<Rule>,
    pub(super) links: Vec<Link>,
}

pub(super) fn is_within(folder: &str, around: &str) -> bool {
    format!("{folder}/").starts_with(&format!("{around}/"))
}

impl Rule {
    fn covers(&self, folder: &str, owner: &str) -> bool {
        is_within(folder, &self.folder) && self.owner.as_ref().is_none_or(|own| own == owner)
    }
}

impl Model {
    pub(super) fn sees(&self, person: &Person, video: &Video) -> bool {
        let is_in =
            |names: &Names| names.contains(&person.name) || !names.is_disjoint(&person.groups);
        let is_in_reach = |only: &Names| only.iter().any(|own| is_within(&video.folder, own));

        let video_allows = match &video.viewers {
            Some(viewers) => is_in(viewers),
            None => person.only.as_ref().is_none_or(is_in_reach),
        };
        let mut rules = self.rules.iter().filter(|rule| rule.covers(&video.folder, &video.owner));
        person.role == Role::Admin
            || person.name == video.owner
            || (video_allows && rules.all(|rule| is_in(&rule.viewers)))
    }

    pub(super) fn may_change(&self, person: &Person, video: &Video) -> bool {
        match person.role {
            Role::Viewer => false,
            Role::Uploader => person.name == video.owner,
            Role::Editor | Role::Admin => self.sees(person, video),
        }
    }

    pub(super) fn plays(&self, link: &Link, video: &Video) -> bool {
        let maker = &self.people[link.maker];
        let is_shared = match &link.shared {
            Shared::Video(id) => *id == video.id,
            Shared::Folder(folder) => {
                let mut rules =
                    self.rules.iter().filter(|it| it.covers(&video.folder, &video.owner));
                is_within(&video.folder, folder)
                    && video.viewers.is_none()
                    && rules.all(|rule| rule.covers(folder, &maker.name))
            }
        };
        is_shared && !link.is_stopped && self.may_change(maker, video)
    }

    /// The sets of viewers that somebody has to be in all of, to see what a link shares.
    fn barriers(&self, link: &Link) -> Vec<&Names> {
        let (folder, owner, own) = match &link.shared {
            Shared::Folder(folder) => (folder, &self.people[link.maker].name, None),
            Shared::Video(id) => {
                let video = self.videos.iter().find(|video| video.id == *id).expect("it exists");
                (&video.folder, &video.owner, video.viewers.as_ref())
            }
        };
        let rules = self.rules.iter().filter(|rule| rule.covers(folder, owner));
        rules.map(|rule| &rule.viewers).chain(own).collect()
    }

    /// Stops each link whose video or folder has a barrier that none of those in `before` implies.
    pub(super) fn stop_links(&mut self, before: &Self) {
        for (at, earlier) in before.links.iter().enumerate() {
            let old = before.barriers(earlier);
            let is_restricted = self
                .barriers(&self.links[at])
                .iter()
                .any(|new| !old.iter().any(|it| it.is_subset(new)));
            self.links[at].is_stopped |= is_restricted;
        }
    }

    /// An admin gives a folder a path that is new.
    pub(super) fn rename(&mut self, from: &str, to: &str) {
        let moved = |path: &String| {
            if is_within(path, from) {
                format!("{to}{}", &path[from.len()..])
            } else {
                path.clone()
            }
        };

        // The old path keeps its viewers too.
        let copied = self.rules.iter().filter(|rule| is_within(&rule.folder, from));
        let copied =
            Vec::from_iter(copied.map(|rule| Rule { folder: moved(&rule.folder), ..rule.clone() }));
        self.rules.extend(copied);

        for video in &mut self.videos {
            video.folder = moved(&video.folder);
        }
        for only in self.people.iter_mut().filter_map(|person| person.only.as_mut()) {
            *only = only.iter().map(moved).collect();
        }
        for link in &mut self.links {
            if let Shared::Folder(folder) = &mut link.shared {
                *folder = moved(folder);
            }
        }
    }

    /// Each pair of somebody and a video that they can watch.
    pub(super) fn access(&self) -> BTreeSet<(String, String)> {
        let mut pairs = BTreeSet::new();
        for video in &self.videos {
            let people = self.people.iter().filter(|it| self.sees(it, video)).map(|it| &it.name);
            let links = self.links.iter().filter(|it| self.plays(it, video)).map(|it| &it.path);
            pairs.extend(people.chain(links).map(|who| (who.clone(), video.title.clone())));
        }
        pairs
    }
}
