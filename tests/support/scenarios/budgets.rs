//! Rules that are costly to compile.

/// Returns a short rule whose patterns take about 50 MB.
pub fn expensive_rule(title: &str) -> String {
    let patterns: Vec<String> = (0..10).map(|number| format!(r"'{number}\w{{100}}'")).collect();
    format!(
        "title: {title}\nlogsource: {{product: linux}}\nlevel: low\ndetection:\n  \
         selection: {{message|re: [{}]}}\n  condition: selection\n",
        patterns.join(", ")
    )
}
