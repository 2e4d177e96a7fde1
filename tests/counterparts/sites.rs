//! A browser test of the console's page of sites.

use crate::browser::Driver;
use crate::support::cluster::Cluster;
use crate::support::queries::list_sites;
use crate::support::session::invite;

#[test]
fn operator_manages_sites_in_the_console() {
    let driver = Driver::start();
    let cluster = Cluster::start();
    let (dir, browser) = (cluster.dir(), driver.browser(cluster.dir()));
    browser.open(&invite(dir, "pat", "admin"));
    browser.wait_for_text("h1", "No incidents yet");
    browser.navigate("/sites");
    browser.wait_for_text("#load-eu-1", "us-1");
    browser.type_into("#add-site [name=name]", "vault");
    browser.type_into("#add-site [name=home]", "ap");
    browser.type_into("#add-site [name=failover]", "us");
    browser.click("#add-site .btn");
    browser.wait_for_text("#site-vault", "ap-1");
    assert_eq!(list_sites(dir)["sites"]["vault"]["failover"], "us");
    browser.click("#site-vault a");
    browser.type_into("#edit-site [name=node]", "us-1");
    browser.click("#edit-site .btn");
    browser.wait_for_text("#site-vault", "us-1");
}
