//! The pieces of a video, as its playlists name them.

use std::{fs, net::SocketAddr, path::Path};

use crate::common::{BenchResult, http::Connection};

/// When a piece begins, in seconds, and its path.
pub(crate) type Piece = (f64, String);

/// Lists the video and audio pieces in the order in which a player needs them. `video` is a path.
pub(crate) fn list_pieces(addr: SocketAddr, video: &str) -> BenchResult<Vec<Piece>> {
    let mut connection = Connection::open(addr)?;
    let mut text = |path: &str| BenchResult::Ok(String::from_utf8(connection.get(path)?.to_vec())?);
    let mut pieces = Vec::new();
    for folder in text(&format!("{video}/master.m3u8"))?
        .split(['"', '\n'])
        .filter_map(|url| url.strip_suffix("/index.m3u8"))
    {
        let mut start_s = 0.0;
        for entry in text(&format!("{video}/{folder}/index.m3u8"))?.split("#EXTINF:").skip(1) {
            let (length_s, rest) = entry.split_once(",\n").ok_or("a piece without a name")?;
            pieces.push((
                start_s,
                format!("{video}/{folder}/{}", rest.lines().next().unwrap_or_default()),
            ));
            start_s += length_s.parse::<f64>()?;
        }
    }
    pieces.sort_by(|a, b| a.0.total_cmp(&b.0));
    Ok(pieces)
}

/// Saves the responses as files, for nginx.
pub(crate) fn save(addr: SocketAddr, paths: &[String], folder: &Path) -> BenchResult<()> {
    let mut connection = Connection::open(addr)?;
    for path in paths {
        let file = folder.join(&path[1..]);
        fs::create_dir_all(file.with_file_name(""))?;
        fs::write(file, connection.get(path)?)?;
    }
    Ok(())
}
