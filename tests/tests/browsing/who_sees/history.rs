//! Makes each random change both in a real library and in the model.

use serde_json::{Value, json};
use vs_core::random::SplitMix64;
use vs_tests::{
    Tools,
    http::Answer,
    line::{must, text},
    secured::{Issued, Library, log_in, token_of},
};

use super::model::{Link, Model, Names, Person, Role, Rule, Shared, Video, is_within};
use crate::{apps::app::App, browsing::household::write_video};

const PEOPLE: [(&str, Role); 5] = [
    ("admin", Role::Admin),
    ("eva", Role::Editor),
    ("uma", Role::Uploader),
    ("tom", Role::Viewer),
    ("zoe", Role::Viewer),
];
const GROUPS: [&str; 2] = ["group:adults", "group:choir"];
const FOLDERS: [&str; 5] = ["Films", "Films/Old", "Kids", "Kids/Songs", "Kids2"];
const VIDEOS: usize = 6;
const ADMIN: usize = 0;
const UPLOADER: usize = 2;
pub(super) const NO_LIMITS: [&str; 2] =
    ["limits.address_requests_per_s=0", "limits.token_requests_per_s=0"];

pub(super) struct World {
    pub(super) library: Library,
    pub(super) model: Model,
    /// In the order of `model.people`.
    pub(super) tools: Vec<Tools>,
    pub(super) apps: Vec<App>,
    /// The seed and all steps so far, for the message of a failure.
    pub(super) log: String,
    random: SplitMix64,
    /// The paths that folders have had so far.
    folders: Vec<String>,
}

impl World {
    pub(super) fn start(seed: u64) -> Self {
        let app = App::at_new_port();
        let library = Library::start(&[&NO_LIMITS[..], &[&app.setting()]].concat());
        let admin = library.admin().clone();
        let mut world = Self {
            library,
            model: Model::default(),
            tools: Vec::new(),
            apps: Vec::new(),
            log: format!("seed {seed}"),
            random: SplitMix64::new(seed),
            folders: FOLDERS.map(str::to_owned).into(),
        };

        for (name, role) in PEOPLE {
            let tools =
                if role == Role::Admin { admin.clone() } else { add_person(&admin, name, role) };
            world.tools.push(tools);
            world.apps.push(app.quick_connect(&admin, name));
            world.model.people.push(Person {
                name: name.to_owned(),
                role,
                groups: Names::new(),
                only: None,
            });
        }
        for group in GROUPS {
            must(&admin, &format!("group add {group}"));
        }

        for number in 0..VIDEOS {
            let owner = world.below(UPLOADER + 1);
            let folder = world.folder();
            let title = format!("Clip{number}x");
            let tools = &world.tools[owner];
            let id = tools
                .upload(&write_video(tools, &format!("{title}.mp4")), &["--folder", &folder])
                .id;
            let owner = PEOPLE[owner].0.to_owned();
            world.model.videos.push(Video { id, title, owner, folder, viewers: None });
        }
        world
    }

    pub(super) fn step(&mut self, number: usize) {
        let before = self.model.clone();
        match self.below(12) {
            0 | 1 => self.set_members(),
            2 | 3 => self.set_limit(),
            4 | 5 => self.set_folder_viewers(),
            6 | 7 => self.set_video_viewers(),
            8 => self.share(),
            9 | 10 => self.move_video(),
            _ => self.rename_folder(format!("New{number}")),
        }
        self.model.stop_links(&before);
    }

    pub(super) fn get(&self, person: usize, path: &str) -> Answer {
        self.library.ask_with(&token_of(&self.tools[person]), "GET", path)
    }

    pub(super) fn send(&self, person: usize, method: &str, path: &str, body: &Value) -> Answer {
        let bearer = format!("Bearer {}", token_of(&self.tools[person]));
        let headers = [("authorization", &*bearer), ("content-type", "application/json")];
        self.library.ask(method, path, &headers, &body.to_string())
    }

    /// Sends a change, and returns whether it was made. It may only be refused as not confirmed.
    fn try_change(
        &mut self,
        person: usize,
        method: &str,
        path: &str,
        body: &Value,
    ) -> Option<Answer> {
        self.log += &format!("\n{}: {method} {path} {body}", PEOPLE[person].0);
        let answer = self.send(person, method, path, body);
        if answer.status < 300 {
            return Some(answer);
        }
        assert_eq!(answer.json()["code"], "VS-E1201", "{}\n{}", self.log, answer.text());
        None
    }

    fn change(&mut self, person: usize, method: &str, path: &str, body: &Value) -> Answer {
        let answer = self.try_change(person, method, path, body);
        answer.unwrap_or_else(|| panic!("{}\nit needs no confirmation", self.log))
    }

    fn set_members(&mut self) {
        let group = GROUPS[self.below(GROUPS.len())];
        let members = self.some_of(PEOPLE.map(|(name, _)| name));
        self.change(ADMIN, "PATCH", &format!("/groups/{group}"), &json!({ "members": members }));

        for person in &mut self.model.people {
            person.groups.remove(group);
            person.groups.extend(members.contains(&person.name).then(|| group.to_owned()));
        }
    }

    fn set_limit(&mut self) {
        let person = 1 + self.below(PEOPLE.len() - 1);
        let only = (self.below(4) > 0).then(|| Names::from([self.folder(), self.folder()]));
        let body = json!({ "only": only, "everything": only.is_none() });
        self.change(ADMIN, "PATCH", &format!("/accounts/{}", PEOPLE[person].0), &body);

        self.model.people[person].only = only;
    }

    fn set_folder_viewers(&mut self) {
        let person = [ADMIN, UPLOADER][self.below(2)];
        let folder = self.folder();
        let viewers = self.viewers();
        self.change(
            person,
            "PUT",
            "/folders/viewers",
            &json!({ "folder": folder, "viewers": viewers }),
        );

        let owner = (person != ADMIN).then(|| PEOPLE[person].0.to_owned());
        let lifts_all = owner.is_none() && viewers.is_none();
        self.model
            .rules
            .retain(|rule| rule.folder != folder || (rule.owner != owner && !lifts_all));
        self.model.rules.extend(viewers.map(|viewers| Rule { folder, owner, viewers }));
    }

    /// The library has to ask first exactly if somebody who is named would not see the video.
    fn set_video_viewers(&mut self) {
        let (person, at) = self.video_with_a_changer();
        let viewers = self.viewers();
        self.model.videos[at].viewers.clone_from(&viewers);
        let video = self.model.videos[at].clone();

        let path = format!("/videos/{}/viewers", video.id);
        let has_asked =
            self.try_change(person, "PUT", &path, &json!({ "viewers": viewers })).is_none();
        if has_asked {
            self.change(person, "PUT", &path, &json!({ "viewers": viewers, "anyway": true }));
        }

        let is_let_down = |person: &Person| {
            let is_meant = match &viewers {
                Some(names) => names.contains(&person.name) || !names.is_disjoint(&person.groups),
                None => person
                    .only
                    .as_ref()
                    .is_none_or(|only| only.iter().any(|it| is_within(&video.folder, it))),
            };
            is_meant && !self.model.sees(person, &video)
        };
        assert_eq!(has_asked, self.model.people.iter().any(is_let_down), "{}", self.log);
    }

    fn share(&mut self) {
        let (maker, at) = self.video_with_a_changer();
        let Video { id, folder, .. } = self.model.videos[at].clone();
        let (body, shared) = if self.below(2) == 0 {
            (json!({ "video": id }), Shared::Video(id))
        } else {
            (json!({ "folder": folder }), Shared::Folder(folder))
        };

        let link = self.change(maker, "POST", "/shares", &body).json();
        let url = text(&link["url"]);
        let path = url[url.find("/s/").expect("it is a link")..].to_owned();
        self.model.links.push(Link { path, maker, shared, is_stopped: false });
    }

    fn move_video(&mut self) {
        let (person, at) = self.video_with_a_changer();
        let folder = self.folder();
        let body = json!({ "videos": [self.model.videos[at].id], "folder": folder });
        self.widen(person, "/folders/move", body, |model| model.videos[at].folder = folder);
    }

    fn rename_folder(&mut self, to: String) {
        let at = self.below(VIDEOS);
        let folder = self.model.videos[at].folder.clone();
        let depth = 1 + self.below(2);
        let from = folder.split('/').take(depth).collect::<Vec<_>>().join("/");

        let body = json!({ "from": from, "to": to });
        self.widen(ADMIN, "/folders/rename", body, |model| model.rename(&from, &to));
        self.folders.push(to);
    }

    /// Makes a change that has to ask first if it lets anybody watch more.
    fn widen(
        &mut self,
        person: usize,
        path: &str,
        mut body: Value,
        change: impl FnOnce(&mut Model),
    ) {
        let earlier = self.model.clone();
        let before = earlier.access();
        change(&mut self.model);
        self.model.stop_links(&earlier);

        if self.try_change(person, "POST", path, &body).is_some() {
            let after = self.model.access();
            assert!(after.is_subset(&before), "{}\nunasked: {:?}", self.log, &after - &before);
        } else {
            body["may_widen"] = true.into();
            self.change(person, "POST", path, &body);
        }
    }

    /// A person, and a video that they may change.
    fn video_with_a_changer(&mut self) -> (usize, usize) {
        let at = self.below(VIDEOS);
        let person = self.below(UPLOADER + 1);
        let may_change = self.model.may_change(&self.model.people[person], &self.model.videos[at]);
        (if may_change { person } else { ADMIN }, at)
    }

    fn viewers(&mut self) -> Option<Names> {
        let names = PEOPLE.map(|(name, _)| name).into_iter().chain(GROUPS);
        (self.below(4) > 0).then(|| self.some_of(names))
    }

    fn some_of<'a>(&mut self, names: impl IntoIterator<Item = &'a str>) -> Names {
        let mut chosen = Vec::new();
        for name in names {
            if self.below(5) < 2 {
                chosen.push(name.to_owned());
            }
        }
        Names::from_iter(chosen)
    }

    fn folder(&mut self) -> String {
        let at = self.below(self.folders.len());
        self.folders[at].clone()
    }

    fn below(&mut self, bound: usize) -> usize {
        usize::try_from(self.random.next_u64() % bound as u64).expect("it is below the bound")
    }
}

fn add_person(admin: &Tools, name: &str, role: Role) -> Tools {
    must(admin, &format!("user add {name} --role {}", format!("{role:?}").to_lowercase()));
    let tools = admin.other_user(name);
    log_in(&tools, &Issued::by(admin, &["token", "create", "--user", name]).secret).ok();
    tools
}
