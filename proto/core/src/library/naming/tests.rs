use proptest::prelude::*;

use super::*;

/// The naming of a file that was uploaded from this path, with or without a title.
fn uploaded(path: &str, title: Option<&str>, facts: &VideoFacts) -> Naming {
    let (folder, file_name) = path.rsplit_once('/').unwrap_or(("", path));
    let folder = FolderPath::of_tag(folder);
    let from_path = stored_title::title_of_file(&folder, stem_of(file_name));
    let title = title.or(from_path.as_deref()).unwrap_or(stem_of(file_name));
    StoredNames { title, file_name, folder: &folder, facts }.naming()
}

fn named(path: &str) -> Naming {
    uploaded(path, None, &VideoFacts::default())
}

#[test]
fn episodes_are_named_after_their_show() {
    for (path, title) in [
        ("Bunny Tales/Season 1/S01E02.mkv", "Bunny Tales S01E02"),
        ("Bunny Tales/Season 1/02 - The Hill.mkv", "Bunny Tales S01E02 The Hill"),
        ("Bunny Tales/Staffel 2/Folge 10.mkv", "Bunny Tales S02E10"),
        ("Bunny Tales/2. Staffel/Disc 1/03.mkv", "Bunny Tales S02E03"),
        ("Bunny Tales/Saison 3/Bunny Tales - 04.mkv", "Bunny Tales S03E04"),
        ("Bunny Tales/Temporada 4/4x05 Lluvia.avi", "Bunny Tales S04E05 Lluvia"),
        ("Bunny Tales/S02/E06.mkv", "Bunny Tales S02E06"),
        ("Bunny Tales/Specials/01 - Pilot.mkv", "Bunny Tales S00E01 Pilot"),
        ("Bunny.Tales.S02.1080p.BluRay/07.mkv", "Bunny Tales S02E07"),
        ("Series/Coast (2019) 1080p S01E04.mp4", "Coast (2019) S01E04"),
        ("Coast.2019.S01E02.The.Storm.1080p.WEB-DL.x264-GRP.mp4", "Coast (2019) S01E02 The Storm"),
        ("Coast (2019) - S01E03 - Ebb [1080p].mp4", "Coast (2019) S01E03 Ebb"),
        ("Coast (2019)/Season 1/coast.s01.e05.mp4", "Coast (2019) S01E05"),
        ("Coast/Coast.2019.S01E06.mp4", "Coast S01E06"),
        ("[Group] Mr. Fox - Season 1 Episode 2.mkv", "Mr. Fox S01E02"),
        ("Coast.S01E01E02.mkv", "Coast S01E01-E02"),
        ("Coast S01E01-E02 Both.mkv", "Coast S01E01-E02 Both"),
        ("Coast 1x01-02.mkv", "Coast S01E01-E02"),
        ("Coast.S01E01-720p.mkv", "Coast S01E01"),
        ("Coast.S01E01.part2.mkv", "Coast S01E01 Part 2"),
        ("News.2024.03.14.720p.HDTV.x264.mp4", "News 2024-03-14"),
        ("News/Season 2024/2024-03-15 Floods.mp4", "News 2024-03-15 Floods"),
    ] {
        let naming = named(path);
        assert_eq!(naming.title, title, "{path}");
        assert!(naming.series.is_some_and(|series| title.starts_with(&series)), "{path}");
    }

    let without_show = named("Downloads/Season 1/S01E02.mkv");
    assert_eq!((without_show.series, without_show.episode), (None, Some(2)));
}

#[test]
fn parts_are_named_after_their_film() {
    for (path, title) in [
        ("Summit.2002.1080p.BluRay/CD1/cd1.mp4", "Summit (2002) CD1"),
        ("Summit (2002)/CD2/movie.mp4", "Summit (2002) CD2"),
        ("Tide (2008)/Tide (2008)-cd2.mp4", "Tide (2008) CD2"),
        ("Long.Road.2002.DVDRip.XviD.CD1.mp4", "Long Road (2002) CD1"),
        ("Wedding/part2.mp4", "Wedding Part 2"),
    ] {
        let naming = named(path);
        assert_eq!((naming.title.as_str(), naming.series), (title, None));
    }
}

#[test]
fn films_and_clips_are_no_episodes() {
    for path in [
        "Phone/VID_2023_05_01_1080p.mp4",
        "Galaxy S21/2024-07-14 10.15.02.mkv",
        "Galaxy S21/20240714_101502.mp4",
        "WhatsApp Video 2024-03-14 at 10.15.02.mp4",
        "Family/Birthday 2024-03-14.mp4",
        "Family/Birthday - 2024-03-14.mp4",
        "Galaxy S21/001.mp4",
        "Tests/bars 1920x1080.mp4",
        "Sports/4x100 relay.mp4",
        "Ocean's 11/01 - Trailer.mp4",
        "Films/The Long Road Part 2.mp4",
        "Concert/CD1/01 Overture.mp3",
        "Course/Unit 10.mp4",
    ] {
        let naming = named(path);
        assert_eq!((naming.series, naming.episode, naming.part), (None, None, None), "{path}");
        assert!(path.contains(&naming.title), "{path}");
    }
}

#[test]
fn what_somebody_has_said_counts_more_than_the_path() {
    let path = "Coast/Season 1/S01E02.mkv";
    let titled = uploaded(path, Some("My favourite"), &VideoFacts::default());
    assert_eq!((titled.title.as_str(), titled.episode), ("My favourite", Some(2)));

    let title_with = |facts| uploaded(path, None, &facts).title;
    let none = VideoFacts::default;
    assert_eq!(title_with(VideoFacts { is_title_set: true, ..none() }), "S01E02");
    assert_eq!(title_with(VideoFacts { episode: Some(7), ..none() }), "Coast S01E07");
    assert_eq!(title_with(VideoFacts { series: Some(String::new()), ..none() }), "S01E02");
}

#[test]
fn an_upload_tells_no_more_of_its_path_than_is_needed() {
    let on_disk = FolderPath::of_tag("disk/private/Coast/Season 1");
    let told = |in_library, file| source_folder(&on_disk, &FolderPath::of_tag(in_library), file);

    assert_eq!(told("Season 1", "02.mkv"), Some(FolderPath::of_tag("Coast/Season 1")));
    assert_eq!(told("Coast/Season 1", "02.mkv"), None);
    assert_eq!(told("", "Trailer.mkv"), None);
}

proptest! {
    #[test]
    fn any_path_has_a_title(
        path in r"(S|E|x|cd|part|Season|1080p|2024|[0-9]{1,5}|[-. _/()\[\]]|\PC){0,24}z\.mkv",
    ) {
        prop_assert!(!named(&path).title.is_empty());
        prop_assert!(!named(&path.replace("z.mkv", ".mkv")).title.is_empty());
    }
}
