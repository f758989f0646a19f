//! The registry's name, colour and logo.

use crate::harness::Harness;
use registry::{
    Actor, Command, Outcome,
    tld::branding::{Branding, BrandingSet, Logo},
};

const LOGO: &str = r#"<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>"#;

fn set(name: &str, color: &str) -> Command {
    let logo = Logo::from_bytes(LOGO.into());
    let branding = Branding { name: Some(name.into()), color: Some(color.into()), logo };
    Command::BrandingSet(Box::new(BrandingSet { branding }))
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn pages_show_the_name_colour_and_logo() {
    let harness = Harness::new();
    let operator = Actor::operator("test");
    assert!(matches!(harness.run(&operator, set("Kelp", "#ffff00")), Outcome::Refused(_)));
    harness.run_ok(&operator, set("Kelp <NIC>", "#0b6b4f"));
    let page = harness.get("", "/login").await.text;
    assert!(page.contains("· Kelp &#60;NIC&#62;</title>"), "{page}");
    let link = |name: &str| {
        page.split('"').find(|part| part.starts_with("/brand/") && part.ends_with(name)).unwrap().to_owned()
    };
    assert!(harness.get("", &link("color.css")).await.text.contains("--accent-fill: #0b6b4f"));
    let logo = harness.get("", &link("logo")).await;
    assert_eq!((logo.text.as_str(), logo.headers["content-type"].as_str()), (LOGO, "image/svg+xml"));
    assert!(logo.headers["content-security-policy"].contains("script-src 'self'"));

    harness.run_ok(&operator, set("Kelp", "#1d4fa8"));
    assert_eq!(harness.get("", &link("color.css")).await.status, 404);
}
