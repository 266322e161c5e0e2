"""Browses a library with jellyfin-apiclient-python, and prints what it has seen.

    jellyfin_client.py URL NAME PASSWORD
"""

import json
import sys
from urllib.request import urlopen

from jellyfin_apiclient_python import JellyfinClient


def names(answer):
    return [item["Name"] for item in answer["Items"]]


url, name, password = sys.argv[1:]
client = JellyfinClient()
client.config.app("Python client", "1.0", "Tests", "python")
client.config.data["auth.ssl"] = False
client.auth.connect_to_address(url)
client.auth.login(url, name, password)
api = client.jellyfin

views = api.get_views()
films = api.user_items(params={"ParentId": views["Items"][0]["Id"], "SortBy": "SortName"})
found = api.search_media_items(term="coast", media="Series")
series = found["Items"][0]["Id"]
episodes = api.get_season(series, api.get_seasons(series)["Items"][0]["Id"])
film = api.get_item(films["Items"][1]["Id"])

seen = {
    "views": names(views),
    "films": names(films),
    "found": names(found),
    "episodes": names(episodes),
    "downloaded": len(urlopen(api.download_url(film["Id"])).read()),
}
print(json.dumps(seen))
