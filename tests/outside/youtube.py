"""A mock of YouTube on loopback, for yt-dlp's real extractors.

`youtube.py DIR` prints one line when it is ready, and serves until stdin closes. It uses these files in DIR:

    site.json     The fields of `Site`. It is read again for each request.
    video.mp4     The media of every video. A trailing `free` box with the id makes each download different.
    yt-dlp.conf   Written at the start, for yt-dlp's `--config-locations`.
    requests.log  Gets one line for each request, such as `player ID`, `media ID` or `subtitles ID LANG`.

DIR also becomes a profile of Firefox without cookies, for `--cookies-from-browser firefox:DIR`.

The mock is an HTTP proxy that forwards nothing. A plug-in turns HTTPS requests into HTTP, so no certificate is needed.
"""

import base64
import json
import shlex
import sqlite3
import sys
import threading
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

Json = dict[str, Any]

CHANNEL_ID = "UCphysics000000000000000"
CHANNEL_URL = "https://www.youtube.com/@physics"
MEDIA_URL = "http://media.youtube.invalid"
TRANSLATIONS = "af ar bg bn ca cs da de el en es et fa fi fr hi hr hu id it iw ja ko lt lv ms nl no pl pt ro ru sv tr uk".split()
THUMBNAIL = base64.b64decode("iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==")

# What SponsorBlock knows of every video.
SPONSOR = {"segment": [2, 6], "category": "sponsor", "actionType": "skip", "videoDuration": 0, "description": ""}

# The player's status and reason for each state that has no media.
REFUSALS = {
    "scheduled": ("LIVE_STREAM_OFFLINE", "This live event will begin in 3 days."),
    "private": ("LOGIN_REQUIRED", "Private video. Sign in if you've been granted access to this video"),
    "members": (
        "UNPLAYABLE",
        "Join this channel to get access to members-only content like this video, and other exclusive perks.",
    ),
    "rate_limited": ("UNPLAYABLE", "Video unavailable. This content isn't available, try again later."),
    "bot_check": ("LOGIN_REQUIRED", "Sign in to confirm you’re not a bot. This helps protect our community. Learn more"),
    "deleted": ("ERROR", "Video unavailable"),
}

# The fields by which an entry of a list shows its state.
LIST_FIELDS = {
    "scheduled": {"upcomingEventData": {"startTime": "4102444800"}},
    "live": {"badges": [{"metadataBadgeRenderer": {"style": "BADGE_STYLE_TYPE_LIVE_NOW"}}]},
    "members": {"badges": [{"metadataBadgeRenderer": {"style": "BADGE_STYLE_TYPE_MEMBERS_ONLY"}}]},
    "private": {"title": {"simpleText": "[Private video]"}},
    "deleted": {"title": {"simpleText": "[Deleted video]"}},
}

PLUGIN = """\
from yt_dlp.networking import RequestDirector

send = RequestDirector.send

def send_without_tls(director, request):
    request.url = request.url.replace("https://", "http://", 1)
    return send(director, request)

RequestDirector.send = send_without_tls
"""


@dataclass
class Video:
    """A video. Its id has 11 characters, and its state is `public`, `live` or a key of `REFUSALS`."""

    id: str
    title: str
    state: str = "public"
    subtitles: list[str] = field(default_factory=list)
    subtitles_429: list[str] = field(default_factory=list)
    spoken_language: str | None = None
    tags: list[str] = field(default_factory=list)
    license: str | None = None
    separate_tracks: bool = False
    is_marked_in_lists: bool = True


@dataclass
class Playlist:
    """A playlist with the ids of its videos. Its own id is `PL` and at least 10 more characters."""

    id: str
    title: str
    videos: list[str]


@dataclass
class Site:
    """The channel @physics. Its first page has `page_size` videos, and its second has the rest unless it is `incomplete`."""

    videos: list[Video]
    playlists: list[Playlist]
    title: str = "Physics"
    page_size: int = 2
    incomplete: bool = False
    rejects_cookies: bool = False

    @classmethod
    def load(cls, path: Path) -> "Site":
        """Reads the site from a JSON file."""
        fields = json.loads(path.read_bytes())
        videos = [Video(**video) for video in fields.pop("videos")]
        playlists = [Playlist(**playlist) for playlist in fields.pop("playlists", [])]
        return cls(videos, playlists, **fields)

    def video(self, video_id: str) -> Video:
        """Returns the video with this id. An unknown id gives a deleted video."""
        return next((video for video in self.videos if video.id == video_id), Video(video_id, "", "deleted"))


@dataclass
class Response:
    """An HTTP response with its line for requests.log."""

    log_line: str
    body: bytes = b""
    status: int = 200


def nest(path: str, value: object) -> Json:
    """Wraps a value in objects: `nest("a.b", 1)` is `{"a": {"b": 1}}`."""
    key, _, rest = path.partition(".")
    return {key: nest(rest, value) if rest else value}


def html_page(data: Json) -> bytes:
    """Returns a page that embeds this data."""
    config = nest("INNERTUBE_CONTEXT.client", {"clientName": "WEB", "clientVersion": "2.20260101.00.00"})
    return f"<script>ytcfg.set({json.dumps(config)}); var ytInitialData = {json.dumps(data)};</script>".encode()


def list_entry(video: Video, renderer: str = "gridVideoRenderer") -> Json:
    """Returns a video as a list shows it."""
    marks = LIST_FIELDS.get(video.state, {}) if video.is_marked_in_lists else {}
    return {renderer: {"videoId": video.id, "title": {"simpleText": video.title}, **marks}}


def tab(title: str, content: Json) -> Json:
    """Returns the data of a page with one tab."""
    sections = nest("sectionListRenderer.contents", [nest("itemSectionRenderer.contents", [content])])
    selected = {"title": title, "selected": True, "content": sections}
    return nest("contents.twoColumnBrowseResultsRenderer.tabs", [{"tabRenderer": selected}])


def channel_data(site: Site, tab_name: str) -> Json:
    """Returns the channel's playlists for the tab `playlists`, and otherwise the first page of its videos."""
    channel = {"title": site.title, "externalId": CHANNEL_ID, "vanityChannelUrl": CHANNEL_URL}
    metadata = nest("metadata.channelMetadataRenderer", channel)
    if tab_name == "playlists":
        items = [{"gridPlaylistRenderer": {"playlistId": item.id, "title": {"simpleText": item.title}}} for item in site.playlists]
        return metadata | tab("Playlists", nest("gridRenderer.items", items))

    items = [list_entry(video) for video in site.videos[: site.page_size]]
    if site.incomplete or len(site.videos) > site.page_size:
        items.append(nest("continuationItemRenderer.continuationEndpoint.continuationCommand.token", "page-2"))
    return metadata | tab("Videos", nest("gridRenderer.items", items))


def second_page_data(site: Site) -> Json:
    """Returns the rest of the channel's videos."""
    if site.incomplete:
        return {}
    items = [list_entry(video) for video in site.videos[site.page_size :]]
    return {"onResponseReceivedActions": [nest("appendContinuationItemsAction.continuationItems", items)]}


def playlist_data(site: Site, playlist_id: str) -> Json:
    """Returns a whole playlist, or an alert if it does not exist."""
    playlist = next((playlist for playlist in site.playlists if playlist.id == playlist_id), None)
    if playlist is None:
        return {"alerts": [{"alertRenderer": {"type": "ERROR", "text": {"simpleText": "The playlist does not exist."}}}]}

    items = [list_entry(site.video(video_id), "playlistVideoRenderer") for video_id in playlist.videos]
    header = {"stats": [{"simpleText": f"{len(items)} videos"}], "ownerText": {"simpleText": site.title}}
    return {
        "metadata": nest("playlistMetadataRenderer.title", playlist.title),
        "header": {"playlistHeaderRenderer": header},
        **tab("", nest("playlistVideoListRenderer.contents", items)),
    }


def watch_data(site: Site, video: Video) -> Json:
    """Returns the data of a video's page, which has the channel's name and the licence."""
    details = nest("owner.videoOwnerRenderer.title.simpleText", site.title)
    if video.license:
        row = {"title": {"simpleText": "License"}, "contents": [{"simpleText": video.license}]}
        details |= nest("metadataRowContainer.metadataRowContainerRenderer.rows", [{"metadataRowRenderer": row}])
    return nest("contents.twoColumnWatchNextResults.results.results.contents", [{"videoSecondaryInfoRenderer": details}])


def captions(video: Video) -> Json:
    """Returns a video's manual subtitles, its automatic captions, and the languages of their translations."""
    url = f"https://www.youtube.com/api/timedtext?v={video.id}"
    tracks = [{"baseUrl": f"{url}&lang={language}", "vssId": f".{language}"} for language in video.subtitles]
    if language := video.spoken_language:
        tracks.append({"baseUrl": f"{url}&lang={language}&kind=asr", "vssId": f"a.{language}", "kind": "asr"})
    for track in tracks:
        track.update(name={"simpleText": track["vssId"].split(".")[1]}, isTranslatable=True)
    return {
        "captionTracks": tracks,
        "translationLanguages": [{"languageCode": code, "languageName": {"simpleText": code}} for code in TRANSLATIONS],
    }


def streaming_data(video: Video) -> Json:
    """Returns a video's formats, all of which lead to the same file."""
    url = f"{MEDIA_URL}/video.mp4?v={video.id}"
    if video.state == "live":
        return {"hlsManifestUrl": f"{MEDIA_URL}/live.m3u8?v={video.id}"}
    if video.separate_tracks:
        video_track = {"itag": 134, "url": url, "mimeType": 'video/mp4; codecs="avc1.4d401e"'}
        audio_track = {"itag": 140, "url": url, "mimeType": 'audio/mp4; codecs="mp4a.40.2"'}
        return {"adaptiveFormats": [video_track, audio_track]}
    return {"formats": [{"itag": 18, "url": url, "mimeType": 'video/mp4; codecs="avc1.42001E, mp4a.40.2"'}]}


def player_data(video: Video) -> Json:
    """Returns the player's response, with the formats or the reason why there are none."""
    details = {"videoId": video.id, "title": video.title, "channelId": CHANNEL_ID, "keywords": video.tags}
    details |= {"isLive": video.state == "live", "isUpcoming": video.state == "scheduled"}
    details["isLiveContent"] = video.state in ("live", "scheduled")
    if video.state not in ("public", "live"):
        status, reason = REFUSALS[video.state]
        return {"playabilityStatus": {"status": status, "reason": reason}, "videoDetails": details}

    thumbnail = {"url": f"https://i.ytimg.com/vi/{video.id}/maxresdefault.png"}
    return {
        "playabilityStatus": {"status": "OK"},
        "videoDetails": details | nest("thumbnail.thumbnails", [thumbnail]),
        "microformat": {"playerMicroformatRenderer": {"uploadDate": "2024-03-01T12:00:00+00:00", "ownerProfileUrl": CHANNEL_URL}},
        "streamingData": streaming_data(video),
        "captions": {"playerCaptionsTracklistRenderer": captions(video)},
    }


def subtitles(video: Video, params: Json) -> Response:
    """Returns WebVTT or a 429. Automatic captions are named like `en-orig`, and translations by their target language."""
    language = params.get("tlang") or params["lang"] + ("-orig" if "kind" in params else "")
    log_line = f"subtitles {video.id} {language}"
    if language in video.subtitles_429:
        return Response(log_line, status=429)
    return Response(log_line, f"WEBVTT\n\n00:00:00.000 --> 00:00:01.000\n{video.title} in {language}\n".encode())


def route(directory: Path, site: Site, path: str, params: Json) -> Response:
    """Answers a request. `params` has the fields of both its query and its JSON body."""
    video = site.video(params.get("v") or params.get("videoId", ""))
    match path.replace(f"/channel/{CHANNEL_ID}", "/@physics").strip("/").split("/"):
        case ["@physics", tab_name]:
            return Response(f"channel {tab_name}", html_page(channel_data(site, tab_name)))
        case ["playlist"]:
            return Response(f"playlist {params['list']}", html_page(playlist_data(site, params["list"])))
        case ["tv"]:
            return Response("config tv", html_page({}))
        case ["watch"]:
            player = f"<script>var ytInitialPlayerResponse = {json.dumps(player_data(video))};</script>"
            return Response(f"watch {video.id}", html_page(watch_data(site, video)) + player.encode())
        case ["youtubei", "v1", "browse"] if "continuation" in params:
            return Response("channel page-2", json.dumps(second_page_data(site)).encode())
        case ["youtubei", "v1", "browse"]:
            playlist_id = params["browseId"].removeprefix("VL")
            return Response(f"browse {playlist_id}", json.dumps(playlist_data(site, playlist_id)).encode())
        case ["youtubei", "v1", "next"]:
            return Response(f"next {video.id}", json.dumps(watch_data(site, video)).encode())
        case ["youtubei", "v1", "player"]:
            return Response(f"player {video.id}", json.dumps(player_data(video)).encode())
        case ["api", "timedtext"]:
            return subtitles(video, params)
        case ["api", "skipSegments", _]:
            sponsored = [{"videoID": each.id, "segments": [SPONSOR]} for each in site.videos]
            return Response("sponsors", json.dumps(sponsored).encode())
        case ["vi", video_id, "maxresdefault.png"]:
            return Response(f"thumbnail {video_id}", THUMBNAIL)
        case ["live.m3u8"]:
            # The stream ends, so that a test that downloads it by mistake does not hang.
            manifest = f"#EXTM3U\n#EXT-X-TARGETDURATION:1\n#EXTINF:1,\n/video.mp4?v={video.id}\n#EXT-X-ENDLIST\n"
            return Response(f"manifest {video.id}", manifest.encode())
        case ["video.mp4"]:
            free_box = (8 + len(video.id)).to_bytes(4, "big") + b"free" + video.id.encode()
            return Response(f"media {video.id}", (directory / "video.mp4").read_bytes() + free_box)
    return Response(f"unknown {path}", status=404)


class Handler(BaseHTTPRequestHandler):
    """Serves the site that `directory` describes."""

    directory: Path

    def do_GET(self) -> None:
        """Logs and answers one request."""
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        site = Site.load(self.directory / "site.json")
        response = route(self.directory, site, url.path, dict(parse_qsl(url.query)) | json.loads(body or "{}"))

        # The log is written first, so that it is complete when yt-dlp exits.
        with (self.directory / "requests.log").open("a") as log:
            log.write(f"{response.log_line}\n")

        self.send_response_only(response.status)
        self.send_header("Content-Length", str(len(response.body)))
        if site.rejects_cookies:
            self.send_header("Set-Cookie", "LOGIN_INFO=; Domain=.youtube.com; Path=/; Max-Age=0")
        self.end_headers()
        self.wfile.write(response.body)

    do_POST = do_GET


def main() -> None:
    """Writes yt-dlp's configuration, and serves until stdin closes."""
    directory = Path(sys.argv[1]).resolve()
    Handler.directory = directory
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    url = f"http://127.0.0.1:{server.server_port}"

    plugin = directory / "plugins/mock/yt_dlp_plugins/extractor/without_tls.py"
    plugin.parent.mkdir(parents=True, exist_ok=True)
    plugin.write_text(PLUGIN)
    options = ["--proxy", url, "--plugin-dirs", str(directory / "plugins"), "--no-cache-dir"]
    (directory / "yt-dlp.conf").write_text(f"{shlex.join(options)}\n")
    (directory / "requests.log").touch()

    firefox = sqlite3.connect(directory / "cookies.sqlite")
    firefox.execute("CREATE TABLE IF NOT EXISTS moz_cookies (host, name, value, path, expiry, isSecure, originAttributes)")
    firefox.close()

    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(f"ready {url}", flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    main()
