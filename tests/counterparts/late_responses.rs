//! Checks that the console shows what was asked for last, in whichever order the responses arrive.

use crate::browser::{Browser, Driver, ENTER, SELECT_ALL};
use crate::support::cluster::Cluster;
use crate::support::wait::until;

/// Holds back the next request with a query string until `release()` is called. The body's
/// `data-request` is `held` meanwhile, and `ended` once the page has handled the outcome.
const HOLD_NEXT_REQUEST: &str = r#"
    const send = window.fetch;
    const state = document.body.dataset;
    window.fetch = async (url, options) => {
        if (state.request || !String(url).includes("?")) return send(url, options);
        state.request = "held";
        try {
            await new Promise((resolve) => { window.release = resolve; });
            const response = await send(url, options);
            const text = await response.text();
            return Object.assign(response, { text: () => text });
        } finally {
            setTimeout(() => { state.request = "ended"; });
        }
    };
"#;

/// Runs `first` and `second`, and only then lets the request of `first` through.
fn overtake(browser: &Browser<'_>, first: impl FnOnce(), second: impl FnOnce()) {
    browser.execute(HOLD_NEXT_REQUEST);
    first();
    until("the first request is held", || browser.find("body[data-request=held]"));

    second();

    browser.execute("release()");
    until("the first request has ended", || browser.find("body[data-request=ended]"));
}

#[test]
fn slow_search_does_not_replace_the_search_after_it() {
    let driver = Driver::start();
    let cluster = Cluster::start();
    let ann = driver.sign_in_analyst(cluster.dir());
    ann.navigate("/events");
    ann.wait_for_text("#event-help", "Examples");
    let search =
        |query: &str| ann.type_into("#event-query", &format!("{SELECT_ALL}{query}{ENTER}"));
    let search_fast = || {
        search("fast");
        until("the second search is shown", || ann.find("#event-query[value=fast]"));
    };

    overtake(&ann, || search("slow"), search_fast);

    assert!(ann.url().contains("q=fast"), "{}", ann.url());
}

#[test]
fn slow_preview_does_not_replace_that_of_the_row_after_it() {
    let driver = Driver::start();
    let cluster = Cluster::start();
    for host in ["ws1", "ws2", "ws3"] {
        cluster.attack(host);
    }
    cluster.settle();
    let ann = driver.sign_in_analyst(cluster.dir());
    ann.navigate("/threats");
    let host_cell = |row: u8| format!("[data-peek]:nth-child({row}) .c-who");
    let last_host = until("the third row is shown", || ann.text(&host_cell(3)));
    let choose_last = || {
        ann.click(&host_cell(3));
        ann.wait_for_text("#peek-title", &last_host);
    };

    overtake(&ann, || ann.click(&host_cell(2)), choose_last);

    let title = ann.text("#peek-title").unwrap();
    assert!(title.contains(&last_host), "{title}");
}
