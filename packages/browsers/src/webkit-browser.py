"""The browser that webkit.ts controls. Its argument is the folder of the profile, or --private.

Each line of standard input is a command [id, method, tab, argument], and each line of output is [id, error, result].
"""

import json
import sys
import threading

import gi

gi.require_version("Gtk", "3.0")
gi.require_version("WebKit2", "4.1")
from gi.repository import GLib, Gtk, WebKit2


class Tab:
    def __init__(self):
        self.view = WebKit2.WebView(web_context=context)
        self.window = Gtk.Window(child=self.view)
        self.window.show_all()

    def goto(self, url, reply):
        self.reply_after_load(reply)
        self.view.load_uri(url)

    def reload(self, _, reply):
        self.reply_after_load(reply)
        self.view.reload()

    def back(self, _, reply):
        self.reply_after_load(reply)
        self.view.go_back()

    def close(self, _, reply):
        self.window.destroy()
        reply()

    def evaluate(self, body, reply):
        def finish(view, call):
            try:
                reply(result=view.call_async_javascript_function_finish(call).to_string())
            except GLib.Error as error:
                reply(error.message)

        self.view.call_async_javascript_function(body, -1, None, None, None, None, finish)

    def reply_after_load(self, reply):
        def changed(view, event):
            if event == WebKit2.LoadEvent.FINISHED:
                view.disconnect(handler)
                reply()

        handler = self.view.connect("load-changed", changed)


def perform(number, method, tab, argument):
    def reply(error=None, result=None):
        print(json.dumps([number, error, result]), flush=True)

    if method == "open":
        tabs[tab] = Tab()
        reply()
    else:
        getattr(tabs[tab], method)(argument, reply)


def read_commands():
    for line in sys.stdin:
        GLib.idle_add(perform, *json.loads(line))
    GLib.idle_add(Gtk.main_quit)


profile = sys.argv[1]
if profile == "--private":
    storage = WebKit2.WebsiteDataManager.new_ephemeral()
else:
    storage = WebKit2.WebsiteDataManager(base_data_directory=profile, base_cache_directory=profile)
# As in Safari, a page that the user leaves is kept for the back button.
context = WebKit2.WebContext(website_data_manager=storage, process_swap_on_cross_site_navigation_enabled=True)
tabs = {}
threading.Thread(target=read_commands, daemon=True).start()
Gtk.main()
