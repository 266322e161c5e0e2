//! Tells the owner of a link when its downloads differ from the originals.

use vs_wire::{TokenStatus, v1};
use vsd_base::boxed;
use vsd_core_state::access::caller::Caller;
use vsd_library::videos::{guest_copies::DownloadForecaster, guest_copy_cache::DownloadForecast};

use crate::service::AccessService;

impl AccessService {
    /// Sets the `download_notice` of each valid link whose downloads leave out the location. It may check files, and so wait
    /// for a few seconds.
    #[boxed]
    pub async fn add_download_notices(&self, caller: &Caller, links: &mut [v1::TokenInfo]) {
        let mut forecaster = DownloadForecaster::new(&self.library, &self.reader);
        for link in links.iter_mut().filter(|link| redacts_downloads(link)) {
            // A folder, a playlist or a channel can get further videos.
            let forecast = match link.video.parse() {
                Ok(video) => forecaster.forecast(caller, video).await,
                Err(_) => Some(DownloadForecast::Unknown),
            };
            forecast.and_then(notice_of).unwrap_or_default().clone_into(&mut link.download_notice);
        }
    }
}

fn redacts_downloads(link: &v1::TokenInfo) -> bool {
    link.status() == TokenStatus::Valid && link.scopes == ["download"] && !link.with_location
}

fn notice_of(forecast: DownloadForecast) -> Option<&'static str> {
    Some(match forecast {
        DownloadForecast::Identical => return None,
        DownloadForecast::Redacted => {
            "the download differs from the original: locations and unrecognised data are blanked"
        }
        DownloadForecast::Substitute => {
            "the download is a substitute MP4 of the picture and audio: the original may hide a location"
        }
        DownloadForecast::Refused => {
            "the download is refused: the original may hide a location, and there are no tracks for a substitute"
        }
        DownloadForecast::Unknown => {
            "downloads may differ from the originals: locations and unrecognised data are left out"
        }
    })
}
