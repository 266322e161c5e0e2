//! The pictures of an item. They have the sizes that the pages use, whatever size an app asks for.

use axum::{http::header, response::IntoResponse};
use serde::Serialize;
use vs_library::{
    artwork::{Artwork, PictureRole},
    naming::VideoKind,
};
use vsd_base::http::problem::{Reply, not_found};
use vsd_gateway::thumbnails::send_unless_cached;
use vsd_library::thumbnails::service::source_for;

use crate::{items::target::Target, protocol::values::reply, request::AppRequest};

/// The kinds of pictures that items have here.
#[derive(Clone, Copy, Debug, Serialize)]
enum ImageType {
    Primary,
    Thumb,
    Backdrop,
}

impl ImageType {
    fn parse(name: &str) -> Option<Self> {
        match name.to_ascii_lowercase().as_str() {
            "primary" => Some(Self::Primary),
            "thumb" => Some(Self::Thumb),
            "backdrop" => Some(Self::Backdrop),
            _ => None,
        }
    }
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct ImageInfo<'a> {
    image_type: ImageType,
    image_tag: Option<&'a str>,
    /// Always 0, because the size is unknown until the picture is made.
    size: u64,
}

/// Lists an item's images. Names all types even for an item without pictures, since Roku crashes on an empty list.
pub(crate) async fn list(request: AppRequest) -> Reply {
    let item = request.describe(&request.target_of(request.item()?).await?).await?;
    let image_tag = item.pictures.image_tags.primary.as_deref();
    let types = [ImageType::Primary, ImageType::Thumb, ImageType::Backdrop];
    reply(&types.map(|image_type| ImageInfo { image_type, image_tag, size: 0 }))
}

pub(crate) async fn get(request: AppRequest) -> Reply {
    let no_picture = || not_found("such image");
    let image_type =
        request.variables.get("type").and_then(ImageType::parse).ok_or_else(no_picture)?;
    let target = request.target_of(request.item()?).await?;
    let cover = request.cover_of(&target).await?.ok_or_else(no_picture)?;
    let found = request.library().local().find_playable(request.caller(), &cover.to_string())?;

    let is_film = found.video.naming().kind == VideoKind::Film;
    let (role, preferred) = match (image_type, &target) {
        (ImageType::Primary, Target::Season { .. }) => {
            (PictureRole::Poster, Some(Artwork::SeasonPoster))
        }
        (ImageType::Primary, Target::Series(_)) => (PictureRole::Poster, None),
        (ImageType::Primary, Target::Video(_)) if is_film => (PictureRole::Poster, None),
        (ImageType::Backdrop, _) => (PictureRole::Backdrop, None),
        (_, Target::Video(_)) => (PictureRole::Still, None),
        _ => (PictureRole::Still, Some(Artwork::SeriesBackdrop)),
    };
    let source = match preferred.and_then(|artwork| found.asset.picture(artwork.track_name())) {
        Some(track) => track,
        None => source_for(&found, role)?,
    };

    let read = request.gateway().thumbnails().picture_of(&found, source, role);
    let picture = send_unless_cached(&request.head.headers, source, "image/jpeg", read).await?;
    Ok(([(header::CACHE_CONTROL, "no-cache")], picture).into_response())
}
