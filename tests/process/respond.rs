//! Tests that playbooks are read in the encodings of common editors.

use crate::support::command::try_run;

#[test]
fn playbook_with_bom_or_utf16_is_accepted() {
    let temp = tempfile::tempdir().unwrap();
    let run = |arguments: &[&str]| try_run(temp.path(), arguments);
    let with_bom = format!("\u{feff}{}", run(&["playbook", "sample", "block-address"]).unwrap());
    let utf16: Vec<u8> = with_bom.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [with_bom.as_bytes(), &utf16] {
        std::fs::write(temp.path().join("it.json"), bytes).unwrap();
        assert!(run(&["playbook", "check", "it.json"]).unwrap().contains("can be run"));
    }
    let refused = run(&["bundle", "compare", "it.json", "it.json", "--on", "."]).unwrap_err();
    assert!(refused.contains("not a usable bundle"), "{refused}");
}
