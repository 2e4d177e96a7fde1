// Signs in with the link that led here, or with what the company's issuer sent the browser back with.
// Else it looks whether the reader is signed in already: browsers do not say so to a page that
// another site leads to.
"use strict";

const to = document.currentScript.dataset.to;
const shown = document.getElementById("shown");
const form = document.getElementById("link");
if (shown) {
  // What counts once leaves the history.
  history.replaceState(null, "", location.pathname);
  shown.elements.to.value = sessionStorage.getItem("to") ?? to;
  shown.submit();
} else if (location.hash.length > 1) {
  form.elements.link.value = location.hash.slice(1);
  history.replaceState(null, "", location.pathname + location.search);
  form.submit();
} else if (!document.getElementById("told")) {
  fetch("/api/v1/me").then((answer) => answer.ok && location.replace(to), () => {});
}
document.getElementById("openid")?.addEventListener("click", () => sessionStorage.setItem("to", to));
