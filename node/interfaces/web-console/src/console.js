// What HTML cannot do by itself: live parts, keys, dialogs, colours. Without this file every page
// still reads, every link leads somewhere and every form can be sent.
"use strict";
(() => {
  const $ = (s, e = document) => e.querySelector(s);
  const $$ = (s, e = document) => [...e.querySelectorAll(s)];
  const shown = (e) => e.checkVisibility();
  const kept = (key, value) => {
    try {
      return value === undefined ? localStorage.getItem(key) : localStorage.setItem(key, value);
    } catch {
      return null;
    }
  };

  // ---- colours: as the system has them until somebody chooses; the server reads the cookie
  const root = document.documentElement;
  $("#theme").addEventListener("click", () => {
    const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
    const next = (root.dataset.theme ?? system) === "dark" ? "light" : "dark";
    root.dataset.theme = next;
    document.cookie = `watchfire-theme=${next}; path=/; max-age=31536000; samesite=strict`;
  });

  // ---- menus open without script; this closes them on Escape, or on a click or focus elsewhere
  const closeMenu = (event) => {
    const menu = $("#nav details[open]");
    if (!menu || (event.type === "keydown" ? event.key !== "Escape" : menu.contains(event.target))) return;
    if (event.type === "keydown") $("summary", menu).focus();
    menu.open = false;
  };
  for (const type of ["click", "focusin", "keydown"]) addEventListener(type, closeMenu);

  // ---- a new text for what is there: what stays the same stays the same element, with its focus,
  // its place and what somebody has typed into it
  // A form's response closes the forms of the page, but not a menu that was opened meanwhile.
  const own = (e, name) => (name === "open" && e.matches(asked ? "#nav details, dialog" : "details, dialog"))
    || (name === "aria-current" && !asked && e.matches("[data-peek]"));
  const morph = (old, next) => {
    if (old.isEqualNode(next)) return;
    // An open confirmation must not take in findings that arrive while it is being filled in.
    if (!asked && old.matches?.("form#status:has(details[open])")) return;
    // Likewise, a selected row stands for the incident as it was when it was selected.
    if (!asked && old.matches?.("#selection :checked")) return;
    if (old.nodeName !== next.nodeName || old.id !== next.id) {
      old.replaceWith(next);
      return;
    }
    if (old.nodeType !== Node.ELEMENT_NODE) {
      old.nodeValue = next.nodeValue;
      return;
    }
    for (const { name, value } of [...next.attributes]) {
      if (old.getAttribute(name) !== value && !own(old, name)) old.setAttribute(name, value);
    }
    for (const { name } of [...old.attributes]) {
      if (!next.hasAttribute(name) && !own(old, name)) old.removeAttribute(name);
    }
    if (old.matches("textarea") && asked) old.value = next.value;
    if (old.matches("input, textarea, select")) return;
    if (old.dataset.hold !== undefined && waits(old, next)) return;
    children(old, next);
  };
  const children = (old, next) => {
    const named = new Map([...old.children].filter((e) => e.id).map((e) => [e.id, e]));
    let at = old.firstChild;
    for (const child of [...next.childNodes]) {
      const here = at && !at.id && !child.id && at.nodeName === child.nodeName;
      const match = child.id ? named.get(child.id) : here ? at : null;
      if (!match) {
        old.insertBefore(child, at);
        continue;
      }
      if (match === at) at = at.nextSibling;
      else old.insertBefore(match, at);
      morph(match, child);
    }
    while (at) {
      const after = at.nextSibling;
      at.remove();
      at = after;
    }
  };

  // ---- nothing moves under the pointer: rows come, go and change places in a list when neither
  // pointer nor focus is in it; in one that is steady, when somebody asks for it
  let held = false;
  let asked = false;
  const waiting = new Map();
  const order = (list) => [...list.children].map((row) => row.id).join();
  const waits = (old, next) => {
    const steady = old.dataset.hold === "steady";
    const busy = held || steady || old.matches(":hover, :focus-within");
    if (asked || !busy || order(old) === order(next) || !old.children.length) {
      waiting.delete(old.id);
      return false;
    }
    waiting.set(old.id, next.cloneNode(true));
    const rows = new Map([...next.children].map((row) => [row.id, row]));
    for (const row of old.children) {
      const now = rows.get(row.id);
      if (now) morph(row, now);
      else row.classList.add("gone");
    }
    return true;
  };
  const tell = () => {
    for (const button of $$("[data-show]")) {
      const [old, next] = [document.getElementById(button.dataset.show), waiting.get(button.dataset.show)];
      const known = new Set([...(old?.children ?? [])].map((row) => row.id));
      const count = next ? [...next.children].filter((row) => !known.has(row.id)).length : 0;
      button.hidden = !next;
      $("span", button).textContent = count ? `${count} new` : "changed";
    }
  };
  const release = (all) => {
    for (const [id, next] of [...waiting]) {
      const old = document.getElementById(id);
      if (old && !all && (held || old.dataset.hold === "steady" || old.matches(":hover, :focus-within"))) continue;
      waiting.delete(id);
      if (old) children(old, next);
    }
    tell();
  };
  addEventListener("pointerout", () => release(false));
  addEventListener("focusout", () => setTimeout(release, 0, false));

  const patch = (text) => {
    const box = document.createElement("template");
    box.innerHTML = text;
    for (const next of [...box.content.children]) {
      const old = document.getElementById(next.id);
      // A reading pane shows what was chosen here; the stream tells of the first row.
      if (old && old.dataset.of === next.dataset.of) morph(old, next);
    }
    tell();
  };

  // ---- live: one stream for this tab. Hidden tabs have none, since browsers open few at a time.
  // A tenant's pages are under /t/NAME, but their links are not.
  const base = location.pathname.match(/^\/t\/[^/]+/)?.[0] ?? "";
  const path = () => location.pathname.slice(base.length) || "/";
  const chip = $("#link");
  let stream = null;
  let heard = Date.now();
  const alive = () => {
    heard = Date.now();
    $("#lost").hidden = true;
    document.body.classList.remove("cut");
    chip.classList.toggle("stale", held);
    chip.classList.remove("cut");
    chip.textContent = held ? "paused" : "live";
  };
  const listen = () => {
    stream?.close();
    stream = null;
    if (document.hidden || held) return;
    stream = new EventSource(`${base}/live?page=${encodeURIComponent(path() + location.search)}`);
    stream.addEventListener("patch", (event) => { alive(); patch(event.data); });
    stream.addEventListener("ping", alive);
  };
  document.addEventListener("visibilitychange", () => { heard = Date.now(); listen(); });

  // ---- this node is gone: look whether another one is there, and go on at it
  const typing = () => $$("input:not([type=hidden], [type=checkbox], [type=radio]), textarea")
    .some((e) => shown(e) && e.value !== e.defaultValue);
  const lost = async () => {
    const since = new Date(heard).toISOString().slice(11, 19);
    chip.textContent = `offline since ${since}`;
    chip.classList.add("cut");
    document.body.classList.add("cut");
    $("#lost").hidden = false;
    const told = $("#lost [data-told]");
    told.textContent = `Showing data from ${since} UTC.`;
    // The stream of a session that has ended is refused by a node that is there.
    const answer = await fetch("/api/v1/me").catch(() => null);
    if (answer?.status === 401) location.reload();
    if (answer) return listen();
    for (const link of $$("#lost [data-other]")) {
      const there = await fetch(`${link.dataset.other}/icon.svg`, { mode: "no-cors", cache: "no-store" })
        .then(() => true, () => false);
      link.hidden = !there;
      link.href = link.dataset.other + location.pathname + location.search;
      // Browsers have one session for all ports of a host; another host asks who it is.
      if (there && new URL(link.href).hostname === location.hostname && !typing()) {
        location.replace(link.href);
        return;
      }
    }
    told.textContent += " Reconnecting.";
  };
  setInterval(() => {
    if (!document.hidden && !held && Date.now() - heard > 6000) lost();
  }, 2000);

  // ---- the node's metrics include the time from a click until the page is there
  const reportTime = (started) => {
    const body = new URLSearchParams({ path: path(), ms: Math.round(performance.now() - started) });
    // A lost report is no reason to disturb the user.
    fetch(`${base}/page-time`, { method: "post", body, keepalive: true }).catch(() => {});
  };
  // The browser's clock starts with the navigation. Hidden tabs load slowly, and nobody waits for them.
  addEventListener("load", () => { if (!document.hidden) reportTime(0); });

  // ---- links within a page and forms change what has changed; the rest of the page stays
  const show = async (answer, push, started) => {
    const text = await answer.text();
    const next = new DOMParser().parseFromString(text, "text/html");
    const at = new URL(answer.url || location.href);
    if (!answer.ok || !$("#nav", next)) {
      if (!answer.ok && $("main p", next)) return say($("main p", next).textContent);
      location.assign(at);
      return;
    }
    const token = at.searchParams.get("done");
    at.searchParams.delete("done");
    if (push && at.href !== location.href) history.pushState(null, "", at);
    document.title = next.title;
    waiting.clear();
    asked = true;
    for (const id of ["nav", "main"]) morph(document.getElementById(id), next.getElementById(id));
    asked = false;
    $("#selection")?.reset();
    if (token) $("#told").replaceWith(next.getElementById("told"));
    listen();
    reportTime(started);
  };
  const say = (words) => {
    const box = $("#told");
    box.replaceChildren(Object.assign(document.createElement("span"), { textContent: words }));
    box.hidden = false;
  };
  // A later link or form cancels the visit, so that a slow page does not replace a newer one.
  let pendingVisit = null;
  const visit = async (url, push) => {
    const started = performance.now();
    pendingVisit?.abort();
    pendingVisit = new AbortController();
    const { signal } = pendingVisit;
    try {
      await show(await fetch(url, { signal }), push, started);
    } catch {
      if (!signal.aborted) location.assign(url);
    }
  };
  addEventListener("click", (event) => {
    const button = event.target.closest("[data-show]");
    if (button) release(true);
    const opener = event.target.closest("[data-dialog]");
    if (opener) {
      event.preventDefault();
      open(document.getElementById(opener.dataset.dialog));
      return;
    }
    const bar = event.target.closest("[data-href]");
    if (bar) location.assign(bar.dataset.href);
    const link = event.target.closest("a[href]");
    const plain = event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey;
    if (!link || !plain || link.origin !== location.origin || link.target) return;
    if (link.pathname !== path() || link.hash) return;
    event.preventDefault();
    link.closest("#nav details")?.removeAttribute("open");
    visit(link.href, true);
  });
  addEventListener("submit", (event) => {
    const form = event.target;
    if (event.defaultPrevented || form.method === "dialog" || form.dataset.whole !== undefined) return;
    event.preventDefault();
    const fields = new URLSearchParams(new FormData(form, event.submitter));
    const at = new URL(form.getAttribute("action"), location.href);
    if (form.method === "get") {
      at.search = fields;
      visit(at, true);
      return;
    }
    pendingVisit?.abort();
    const buttons = $$("button:enabled", form);
    for (const button of buttons) button.disabled = true;
    const started = performance.now();
    fetch(at, { method: "post", body: fields })
      .then((answer) => show(answer, true, started), () => say("The node is unreachable. The form was not submitted."))
      .finally(() => { for (const button of buttons) button.disabled = false; });
  });
  addEventListener("change", (event) => event.target.closest("form[data-auto]")?.requestSubmit());
  addEventListener("change", ({ target }) => {
    if (target.id !== "select-all") return;
    for (const box of $$("tbody tr:not(.gone) [type=checkbox]", target.form)) box.checked = target.checked;
  });
  addEventListener("popstate", () => visit(location.href, false));

  // ---- search: results of the search page, while somebody types; arrows go through them
  const finder = $("#find");
  const typed = $("input", finder);
  const find = async () => {
    const q = typed.value;
    const answer = await fetch(`/search?q=${encodeURIComponent(q)}`).catch(() => null);
    if (!answer?.ok || q !== typed.value) return;
    const next = new DOMParser().parseFromString(await answer.text(), "text/html");
    $("[role=status]", finder).replaceChildren(...$("#results", next).children);
  };
  let finding = 0;
  typed.addEventListener("input", () => {
    clearTimeout(finding);
    finding = setTimeout(find, 80);
  });
  const open = (dialog) => {
    dialog.showModal();
    if (dialog === finder) find();
  };
  finder.addEventListener("submit", async (event) => {
    event.preventDefault();
    // Of what was typed, and not of what stood there before.
    clearTimeout(finding);
    await find();
    $("a", finder)?.click();
  });
  finder.addEventListener("click", (event) => { if (event.target.closest("a")) finder.close(); });
  finder.addEventListener("keydown", (event) => {
    if (event.key === "Escape") finder.close();
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const all = [typed, ...$$("a", finder)];
    all[(all.indexOf(document.activeElement) + step + all.length) % all.length].focus();
  });

  // ---- field completion: a datalist replaces the whole input, so each option is a whole query
  addEventListener("input", ({ target }) => {
    if (!target.dataset.fields) return;
    const word = target.value.split(/[\s(,|]-?/).pop().toLowerCase();
    const before = target.value.slice(0, target.value.length - word.length);
    const names = target.dataset.fields.split(" ").filter((name) => word && name.toLowerCase().startsWith(word));
    target.list.replaceChildren(...names.slice(0, 20).map((name) => new Option("", before + name)));
  });

  // ---- a list with a reading pane, which shows the row that has the focus
  let peeking = 0;
  let chosenRow = null;
  const peek = async (row) => {
    const answer = await fetch(row.dataset.peek).catch(() => null);
    if (!answer?.ok) return;
    const next = new DOMParser().parseFromString(await answer.text(), "text/html");
    if (row !== chosenRow || !row.isConnected) return;
    for (const other of $$("[data-peek][aria-current]")) other.removeAttribute("aria-current");
    row.setAttribute("aria-current", "true");
    $("#peek")?.replaceWith(next.getElementById("peek"));
    history.replaceState(null, "", base + row.dataset.peek);
  };
  addEventListener("focusin", (event) => {
    const row = event.target.closest("[data-peek]");
    chosenRow = row ?? chosenRow;
    clearTimeout(peeking);
    if (row && row.getAttribute("aria-current") !== "true") peeking = setTimeout(peek, 60, row);
  });
  addEventListener("click", (event) => {
    const row = event.target.closest("[data-peek]");
    if (row && !event.target.closest("a, button, label")) row.focus();
  });

  // ---- keys: a letter does what a button that shows it does, first in the row with the focus
  const single = $("#single");
  single.checked = kept("keys") !== "off";
  single.addEventListener("change", () => kept("keys", single.checked ? "on" : "off"));
  const hold = () => {
    held = !held;
    alive();
    listen();
    if (!held) release(false);
  };
  let go = -Infinity;
  addEventListener("keydown", (event) => {
    const { key } = event;
    if (key === "k" && (event.ctrlKey || event.metaKey) && !$("dialog[open]")) {
      event.preventDefault();
      open(finder);
    }
    const typed = event.target.matches("textarea, select, input:not([type=checkbox], [type=radio])");
    if (key === "Escape" && typed) event.target.blur();
    if (typed || !single.checked || event.ctrlKey || event.metaKey || event.altKey || $("dialog[open]")) return;
    const place = event.timeStamp - go < 1200 && $(`[data-go="${CSS.escape(key)}"]`);
    go = key === "g" ? event.timeStamp : -Infinity;
    const rows = $$("[data-row]").filter(shown);
    const at = document.activeElement.closest("[data-row]");
    const step = { j: 1, ArrowDown: at && 1, k: -1, ArrowUp: at && -1 }[key];
    const keyed = `[data-key="${CSS.escape(key)}"]`;
    const target = place || (at && $(keyed, at)) || $$(keyed).find(shown);
    if (step && !place) rows[Math.max(0, Math.min(rows.length - 1, rows.indexOf(at) + step))]?.focus();
    else if (key === "Enter" && event.target === at) $("a, button", at)?.click();
    else if (key === "/") $("[data-filter]")?.focus();
    else if (key === "?") $("#help").showModal();
    else if (key === "z") hold();
    else if (target) target.click();
    else return;
    event.preventDefault();
  });

  listen();
})();
