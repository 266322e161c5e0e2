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
        ("Coast - S06xE01.avi", "Coast S06E01"),
        ("Coast 2009x02 Ebb.avi", "Coast S2009E02 Ebb"),
        ("Coast.S04E05E09.mkv", "Coast S04E05"),
        ("Costa - Temporada 4 [HDTV][Cap.408].mkv", "Costa S04E08"),
        ("Kust Seizoen 2 Aflevering 3.mkv", "Kust S02E03"),
        ("Берег 1 сезон 2 серия.mkv", "Берег S01E02"),
        ("Берег/Сезон 3/Серия 4.mkv", "Берег S03E04"),
        ("海岸 第2季第5集.mp4", "海岸 S02E05"),
        ("Coast {tvdb-900}/Season 1/Coast S01E07 4K HDR.mkv", "Coast S01E07"),
        ("Coast.S02E05.Ebb.1080p.WEB-DL-GRP/gNWDXow11s7E0X7GTDrZ.mkv", "Coast S02E05 Ebb"),
        ("Coast S01E02 The Trailer.mkv", "Coast S01E02 The Trailer"),
        ("Coast - S01E03 - Interview.mkv", "Coast S01E03 Interview"),
        ("Extras/Extras S01E01.mkv", "Extras S01E01"),
        ("Coast.S01E01.part2.mkv", "Coast S01E01 Part 2"),
        ("News.2024.03.14.720p.HDTV.x264.mp4", "News 2024-03-14"),
        ("News/Season 2024/2024-03-15 Floods.mp4", "News 2024-03-15 Floods"),
    ] {
        let naming = named(path);
        assert_eq!(naming.title, title, "{path}");
        assert_eq!(naming.kind, VideoKind::Episode, "{path}");
        assert!(naming.series.is_some_and(|series| title.starts_with(&series)), "{path}");
    }

    let without_show = named("Downloads/Season 1/S01E02.mkv");
    assert_eq!((without_show.series, without_show.episode), (None, Some(2)));
}

#[test]
fn episodes_are_counted_without_seasons() {
    for (path, title, episode) in [
        ("[Nami] Tidepool Rangers - 100 [1080p][00C0FFEE].mkv", "Tidepool Rangers E100", 100),
        ("[Nami]_Tidepool_Rangers_14_[DVD][1C98686A].mkv", "Tidepool Rangers E14", 14),
        ("[Nami] Rangers 100 - 03v2 [720p].mkv", "Rangers 100 E03", 3),
        ("Signal Fox 2/Signal Fox 2 - 01 - Static.mkv", "Signal Fox 2 E01 Static", 1),
        ("Tidepool Rangers/Tidepool Rangers - 1001.mkv", "Tidepool Rangers E1001", 1001),
        ("Coast.2017.E07.web-dl.1080p.mkv", "Coast (2017) E07", 7),
        ("Küste Folge 366.avi", "Küste E366", 366),
        ("海岸 第3話.mkv", "海岸 E03", 3),
        ("Shows/Coast/12 - Ebb.mkv", "Coast E12 Ebb", 12),
    ] {
        let naming = named(path);
        assert_eq!((&*naming.title, naming.season, naming.episode), (title, None, Some(episode)));
    }
}

#[test]
fn films_have_their_edition_in_the_title_and_no_tags() {
    for (path, title) in [
        ("Iron Meadow (1998)/Iron Meadow (1998) - 2160p.mkv", "Iron Meadow (1998)"),
        ("Iron Meadow (1998)/Iron Meadow (1998) - Extended.mkv", "Iron Meadow (1998) - Extended"),
        ("Iron Meadow (1998)/Iron.Meadow.720p.mkv", "Iron Meadow (1998)"),
        ("Iron Meadow (1998)/movie.mkv", "Iron Meadow (1998)"),
        ("Almanac (2006) [Bluray-1080p] {edition-Final Cut}.mkv", "Almanac (2006) - Final Cut"),
        ("Dune Grass (2015) {tmdb-900100} [imdbid-tt12].mkv", "Dune Grass (2015)"),
        (
            "Wax.Harbour.2009.EXTENDED.cut.PROPER.BluRay.x264.mkv",
            "Wax Harbour (2009) - Extended Cut",
        ),
        ("Wax Harbour(2009).mp4", "Wax Harbour (2009)"),
        ("Wax Harbour 2009 4K HDR.mkv", "Wax Harbour (2009)"),
        ("Wax.Harbour.2009.BluRay-GRP/grp-wxhbr.mkv", "Wax Harbour (2009)"),
        ("Films/Wax Harbour 2009.mkv", "Wax Harbour (2009)"),
        ("The Last Cut (2004).mkv", "The Last Cut (2004)"),
        ("The.Quiet.German.720p.BluRay.mkv", "The Quiet German"),
        ("Planet.2006.Deserts.720p.BluRay.mkv", "Planet (2006) Deserts"),
        ("Far.Stars.Episode.4.1977.1080p.BluRay.mkv", "Far Stars Episode 4 (1977)"),
        ("[Grp] Rocket 13 (1995) [1080p].mkv", "Rocket 13 (1995)"),
        ("Ward.451.HDTV.x264.mkv", "Ward 451"),
        ("Iron Meadow (1998) (2).mkv", "Iron Meadow (1998) (2)"),
        ("Agent/Agent - 01 - Dr. Yes (1962).mkv", "Agent - 01 - Dr. Yes (1962)"),
    ] {
        let naming = named(path);
        assert_eq!((naming.title.as_str(), naming.kind), (title, VideoKind::Film), "{path}");
    }
}

#[test]
fn ids_in_databases_become_tags() {
    let tags = |folder, file| {
        let tags = database_tags(&FolderPath::of_tag(folder), file);
        Vec::from_iter(tags.into_iter().map(|(key, id)| format!("{key}={id}")))
    };
    assert_eq!(
        tags("Dune (2015) {tmdb-9}", "Dune [imdbid-tt12] [tvdb-x].mkv"),
        ["imdb=tt12", "tmdb=9"]
    );
    assert_eq!(tags("Coast [tvdbid-7]/Season 1", "02.mkv"), ["series-tvdb=7"]);
}

#[test]
fn extras_belong_to_their_film_or_series() {
    for (path, title, of) in [
        (
            "Court.S01E01.HDTV-W/Sample/Court.S01E01.HDTV-W.sample.mkv",
            "Court S01E01 - Sample",
            "Court",
        ),
        ("Birch/Season 1/Birch S01E02-sample.mkv", "Birch S01E02 - Sample", "Birch"),
        ("Birch/Extras/Birch S01E03 Cut Scenes.mkv", "Birch S01E03 Cut Scenes - Extra", "Birch"),
        ("Birch/Extras/Bloopers.mkv", "Birch - Bloopers - Extra", "Birch"),
        ("Slate.2012.1080p.BluRay-WREN-trailer.mkv", "Slate (2012) - Trailer", "Slate (2012)"),
        ("Slate (2012)/trailer2.mkv", "Slate (2012) - Trailer 2", "Slate (2012)"),
        ("Slate (2012)/Interviews/Cast.mkv", "Slate (2012) - Cast - Interview", "Slate (2012)"),
        ("Trailers/Slate (2012).mkv", "Slate (2012) - Trailer", "Slate (2012)"),
    ] {
        let naming = named(path);
        assert_eq!((naming.title.as_str(), naming.extra_of.as_deref()), (title, Some(of)));
        assert_eq!((naming.kind, naming.series, naming.episode), (VideoKind::Extra, None, None));

        // A download names the file by its title.
        let folder = path.rsplit_once('/').unwrap_or_default().0;
        assert_eq!(named(&format!("{folder}/{title}.mkv")).title, title);
    }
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
fn clips_and_ambiguous_names_stay_as_they_are() {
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
        "Phone/IMG_E7104.MOV",
        "Season 1/IMG_0012.MOV",
        "Shows/Family/MVI_0123.MOV",
        "Holiday (2019)/Extras/IMG_7104.MOV",
        "Holiday (2019)/7f3a9c2e-11aa-4b7c-9d00-5e6f7a8b9c0d.mov",
        "Holiday (2019) - Beach.mp4",
        "Holiday 2019.mp4",
        "Holiday 2019/01.mp4",
        "Holiday - 01 4K.mp4",
        "Drone_4K_HDR.mp4",
        "Wedding/Wedding 102.mp4",
        "Party/Party - 14.07.2024.mp4",
        "Garage/BMW E46 repair.mp4",
        "Farm/Moving the trailer.mp4",
        "Family/Interviews/Grandma.mp4",
        "Holiday 2019 4K Day 1.mp4",
        "Wedding/Wedding - 01.mp4",
        "Coast.S01.1080p.BluRay/grp-coast101.mkv",
        "Films/Far Stars Episode 1 - The Menace.mkv",
    ] {
        let naming = named(path);
        assert_eq!((naming.series, naming.episode, naming.part), (None, None, None), "{path}");
        assert_eq!(naming.kind, VideoKind::Clip, "{path}");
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

    let extra = uploaded(path, None, &VideoFacts { kind: Some(VideoKind::Extra), ..none() });
    assert_eq!((extra.series, extra.extra_of.as_deref()), (None, Some("Coast")));
    let episode = VideoFacts { kind: Some(VideoKind::Episode), ..none() };
    assert_eq!(uploaded("Coast S01E02-sample.mkv", None, &episode).title, "Coast S01E02");
    let cut = VideoFacts { edition: Some("Silent".to_owned()), ..none() };
    assert_eq!(uploaded("Heat (1995) - Extended.mkv", None, &cut).title, "Heat (1995) - Silent");
}

#[test]
fn the_titles_of_earlier_releases_are_still_known() {
    for (path, title, is_former) in [
        ("Birch/Season 1/Birch S01E02-sample.mkv", "Birch S01E02 sample", true),
        ("Birch/Extras/Birch S01E03 Cut Scenes.mkv", "Birch S01E03 Cut Scenes", true),
        ("Coast {tvdb-900}/Season 1/07.mkv", "Coast {tvdb-900} S01E07", true),
        ("Coast S01E07 4K HDR.mkv", "coast s01e07 4k hdr", true),
        ("Coast S01E07 Ebb.mkv", "Coast S01E07", false),
        ("Coast S01E07.mkv", "Coast S01E07 Ebb", false),
    ] {
        let (folder, file_name) = path.rsplit_once('/').unwrap_or(("", path));
        let (folder, facts) = (&FolderPath::of_tag(folder), &VideoFacts::default());
        let names = StoredNames { title: stem_of(file_name), file_name, folder, facts };
        assert_eq!(names.is_former_title(title), is_former, "{path}");
    }
}

#[test]
fn an_upload_tells_no_more_of_its_path_than_is_needed() {
    let on_disk = FolderPath::of_tag("disk/private/Coast/Season 1");
    let told = |in_library, file| source_folder(&on_disk, &FolderPath::of_tag(in_library), file);

    assert_eq!(told("Season 1", "02.mkv"), Some(FolderPath::of_tag("Coast/Season 1")));
    assert_eq!(told("Coast/Season 1", "02.mkv"), None);
    assert_eq!(told("", "Picnic.mkv"), None);
}

proptest! {
    #[test]
    fn any_path_has_a_title(
        path in r"(S|E|x|cd|part|Season|第|話|Extras|trailer|Cut|tmdb|1080p|2024|[0-9]{1,5}|[-. _/(){}\[\]]|\PC){0,24}z\.mkv",
    ) {
        prop_assert!(!named(&path).title.is_empty());
        prop_assert!(!named(&path.replace("z.mkv", ".mkv")).title.is_empty());
    }
}

fn naming_without(absent: Field, file_name: &str) -> Naming {
    let facts = VideoFacts { absent: [absent].into(), year: Some(2001), ..VideoFacts::default() };
    let title = stem_of(file_name);
    StoredNames { title, file_name, folder: &FolderPath::default(), facts: &facts }.naming()
}

#[test]
fn an_absent_year_wins_over_the_name_and_a_stored_one() {
    assert_eq!(naming_without(Field::Year, "Heat (1995).mkv").year, None);
    assert_eq!(naming_without(Field::Season, "Heat (1995).mkv").year, Some(2001));
}

#[test]
fn an_episode_without_a_season_keeps_its_number() {
    let naming = naming_without(Field::Season, "Lost S02E07.mkv");
    assert_eq!((naming.season, naming.episode), (None, Some(7)));
    assert_eq!(naming.label.as_deref(), Some("E07"));
}

#[test]
fn an_episode_without_a_number_has_no_label() {
    let naming = naming_without(Field::Episode, "Lost S02E07.mkv");
    assert_eq!((naming.season, naming.episode, naming.label), (Some(2), None, None));
}
