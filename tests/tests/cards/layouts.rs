//! Writes folders as cameras and discs have them.

use std::{
    fs::{self, File},
    path::Path,
    time::{Duration, UNIX_EPOCH},
};

use vs_tests::{
    Tools,
    media::{Clip, ffmpeg::ffmpeg, numbered},
    sha256_of,
};

/// The paths of a card's files, with spaces between them. Those with a `*` in front are videos of their own.
#[derive(Clone, Copy)]
pub(super) struct Layout {
    pub(super) name: &'static str,
    files: &'static str,
}

pub(super) const SONY: Layout = Layout {
    name: "Sony",
    files: "*PRIVATE/M4ROOT/CLIP/C0001.MP4 *PRIVATE/M4ROOT/CLIP/C0002.MP4 PRIVATE/M4ROOT/CLIP/C0001M01.XML \
            PRIVATE/M4ROOT/CLIP/C0002M01.XML PRIVATE/M4ROOT/SUB/C0001S03.MP4 PRIVATE/M4ROOT/SUB/C0002S03.MP4 \
            PRIVATE/M4ROOT/THMBNL/C0001T01.JPG PRIVATE/M4ROOT/THMBNL/C0002T01.JPG PRIVATE/M4ROOT/MEDIAPRO.XML \
            PRIVATE/M4ROOT/STATUS.BIN PRIVATE/M4ROOT/GENERAL/ PRIVATE/SONY/SONYCARD.IND AVF_INFO/AVIN0001.INP",
};

pub(super) const ALL: [Layout; 8] = [
    SONY,
    Layout {
        name: "Canon",
        files: "*DCIM/100CANON/MVI_0001.MP4 DCIM/100CANON/MVI_0001.THM DCIM/CANONMSC/M0100.CTG MISC/AUTPRINT.MRK",
    },
    Layout {
        name: "GoPro",
        files: "*DCIM/100GOPRO/GX010123.MP4 DCIM/100GOPRO/GL010123.LRV DCIM/100GOPRO/GX010123.THM DCIM/leinfo.sav \
                MISC/version.txt Get_started_with_GoPro.url",
    },
    Layout {
        name: "DJI",
        files: "*DCIM/100MEDIA/DJI_0001.MP4 DCIM/100MEDIA/DJI_0001.LRF DCIM/100MEDIA/DJI_0001.SRT \
                MISC/THM/100/DJI_0001.THM MISC/GIS/dji.gis",
    },
    Layout {
        name: "AVCHD",
        files: "*PRIVATE/AVCHD/BDMV/STREAM/00000.MTS *PRIVATE/AVCHD/BDMV/STREAM/00001.MTS PRIVATE/AVCHD/BDMV/INDEX.BDM \
                PRIVATE/AVCHD/BDMV/CLIPINF/00000.CPI PRIVATE/AVCHD/BDMV/CLIPINF/00001.CPI PRIVATE/AVCHD/BDMV/PLAYLIST/00000.MPL",
    },
    Layout {
        name: "Wedding",
        files: "*VIDEO_TS/VTS_01_1.VOB VIDEO_TS/VTS_01_2.VOB *VIDEO_TS/VTS_02_1.VOB VIDEO_TS/VIDEO_TS.VOB \
                VIDEO_TS/VIDEO_TS.IFO VIDEO_TS/VTS_01_0.IFO VIDEO_TS/VTS_01_0.BUP VIDEO_TS/VTS_02_0.IFO AUDIO_TS/",
    },
    Layout {
        name: "Heat (1995)",
        files: "*BDMV/STREAM/00001.m2ts *BDMV/STREAM/00002.m2ts BDMV/index.bdmv BDMV/CLIPINF/00001.clpi CERTIFICATE/id.bdmv",
    },
    Layout {
        name: "iPhone",
        files: "*IMG_0412.MOV IMG_0412.HEIC IMG_0412.AAE *IMG_0413.MOV IMG_0413.ass",
    },
];

impl Layout {
    pub(super) fn videos(self) -> usize {
        self.files.matches('*').count()
    }

    pub(super) fn file_count(self) -> usize {
        self.files.split(' ').filter(|path| !path.ends_with('/')).count()
    }

    /// Writes the card into the home of these tools. Each `take` gives other bytes under the same names.
    pub(super) fn write(self, tools: &Tools, folder: &str, take: u64) {
        for path in self.files.split(' ').map(|path| path.trim_start_matches('*')) {
            let seed = format!("{}/{path} {take}", self.name);
            let whole = tools.home().join(folder).join(path);

            if path.ends_with('/') {
                fs::create_dir_all(whole).expect("the folder is created");
            } else {
                write_file(&whole, &seed);
            }
        }
    }
}

/// Writes what the file's extension suggests, with bytes and a date that depend on `seed`.
pub(super) fn write_file(path: &Path, seed: &str) {
    let folder = path.parent().expect("it is in a folder");
    fs::create_dir_all(folder).expect("the folder is created");

    let number =
        u64::from_str_radix(&sha256_of(seed.as_bytes())[..7], 16).expect("it is hexadecimal");
    let extension = path.extension().unwrap_or_default().to_string_lossy().to_lowercase();
    match extension.as_str() {
        "mp4" | "mov" | "lrv" | "lrf" => {
            fs::rename(numbered(Clip::Tiny, number, folder), path).expect("it is renamed")
        }
        "mts" | "m2ts" => {
            encode(path, number, "-c:v libx264 -preset ultrafast -f mpegts -mpegts_m2ts_mode 1")
        }
        "vob" => encode(path, number, "-c:v mpeg2video -f dvd"),
        "srt" => {
            write(path, format!("1\n00:00:00,000 --> 00:00:01,000\nGPS {number}\n").as_bytes())
        }
        "ass" => write(
            path,
            format!("{STYLED}Dialogue: 0,0:00:00.00,0:00:01.00,Sign,{{\\pos(1,2)}}{number}\n")
                .as_bytes(),
        ),
        _ => write(path, &[b"\x01\x02", seed.as_bytes()].concat()),
    }

    set_date(path, 1_500_000_000 + number);
}

const STYLED: &str =
    "[Script Info]\nScriptType: v4.00+\n\n[Events]\nFormat: Layer, Start, End, Style, Text\n";

pub(super) fn set_date(path: &Path, seconds: u64) {
    let date = UNIX_EPOCH + Duration::from_secs(seconds);
    File::open(path).and_then(|file| file.set_modified(date)).expect("the date is set");
}

fn write(path: &Path, bytes: &[u8]) {
    fs::write(path, bytes).expect("the file is written");
}

fn encode(path: &Path, number: u64, output: &str) {
    let input =
        format!("-y -f lavfi -i testsrc2=size=64x64:rate=25,noise=alls=20:all_seed={number} -t 1");
    let args = input.split(' ').chain(output.split(' ')).chain(path.to_str());
    ffmpeg(&Vec::from_iter(args));
}

/// Asserts that two folders in the home of these tools have the same paths, bytes and dates.
#[track_caller]
pub(super) fn assert_same_tree(tools: &Tools, uploaded: &str, returned: &str) {
    let dates = |folder| {
        tools.shell(&format!("cd '{folder}' && find . -type f -printf '%Ts %p\\n' | sort")).out()
    };

    tools.shell(&format!("diff -r '{uploaded}' '{returned}'")).ok();
    assert_eq!(dates(uploaded), dates(returned));
}
