"""Reads the configuration examples of the manual, so that tests run the very text that it shows."""

from harness import HERE


def example(page: str, heading: str, replacements: dict[str, str]) -> str:
    """Returns the first code block under a heading. Each key of `replacements` must occur in it."""
    text = (HERE.parent.parent / "docs" / page).read_text()
    section = text.split(f"# {heading}\n", 1)[1]
    block = section.split("```")[1].split("\n", 1)[1]

    for placeholder, value in replacements.items():
        assert placeholder in block, f"{page} no longer has {placeholder} under {heading}"
        block = block.replace(placeholder, value)
    return block
