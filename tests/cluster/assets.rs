//! Tests of the files that a CDN may cache.

use crate::support::cluster::Cluster;
use crate::support::session::{Session, between};

const PUBLIC: &str = "public, max-age=31536000, immutable";

/// Returns the versioned URL of a file in a page.
fn url_in(page: &str, path: &str) -> String {
    format!("{path}?{}", between(page, &format!("\"{path}?"), "\""))
}

#[test]
fn only_the_current_version_of_an_asset_is_public() {
    let cluster = Cluster::start();
    let admin = Session::admin(&cluster);
    let page = admin.get("/");
    assert_eq!(page.header("cache-control"), "no-store");

    for path in ["/console.css", "/console.js"] {
        let reply = admin.get(&url_in(&page.body, path));
        assert_eq!((reply.header("cache-control"), reply.header("set-cookie")), (PUBLIC, ""));
        // A page from a node of another release names another version.
        for url in [path.to_owned(), format!("{path}?0123456789ab")] {
            assert_eq!(admin.get(&url).header("cache-control"), "no-store", "{url}");
        }
    }
}

#[test]
fn brand_is_public_only_under_the_version_of_its_content() {
    let cluster = Cluster::start();
    let admin = Session::admin(&cluster);
    let style_url = |command: &str| {
        cluster.run(command);
        cluster.settle();
        url_in(&admin.wait_for("/t/acme/sign-in", "brand.css"), "/t/acme/brand.css")
    };

    let green = style_url("tenants add acme --colour #0a7d55");
    assert_eq!(admin.get(&green).header("cache-control"), PUBLIC);
    // Without the prefix, the referrer or the session selects the tenant.
    assert_eq!(admin.get(&green.replace("/t/acme", "")).header("cache-control"), "no-store");

    let red = style_url("tenants set acme --colour #aa0000");
    assert_eq!(admin.get(&red).header("cache-control"), PUBLIC);
    assert_eq!(admin.get(&green).header("cache-control"), "no-store");
}
