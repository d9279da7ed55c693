"""What every page must be at any width and in either theme: no wider than the screen, legible, and with a name on each control."""

from cluster import effort

THEMES = ("light", "dark")
THEMES_BY_WIDTH = effort({400: ["light"], 1400: ["dark"]}, dict.fromkeys((400, 900, 1400), THEMES))

# Contrast as WCAG 2 defines it, against the nearest background that is opaque.
FAULTS = """
const faults = [], root = document.documentElement;
if (root.scrollWidth > root.clientWidth) faults.push(`the page is ${root.scrollWidth} px wide`);
const channels = (colour) => colour.match(/[\\d.]+/g).map(Number);
const luminance = (colour) => channels(colour).slice(0, 3).map((part) => part / 255)
  .reduce((sum, part, i) => sum + [0.2126, 0.7152, 0.0722][i] * (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4), 0);
const ground = (element) => {
  const colour = getComputedStyle(element).backgroundColor;
  return (channels(colour)[3] ?? 1) === 1 ? colour : ground(element.parentElement);
};
for (const element of document.querySelectorAll('body *')) {
  if (!element.checkVisibility()) continue;
  const name = `${element.localName}.${element.getAttribute('class')} ${element.textContent.slice(0, 40)}`;
  const label = element.textContent.trim() || element.ariaLabel || element.title || element.labels?.length;
  if (element.matches('a, button, input, select, textarea') && !label) faults.push(`${name} has no name`);
  if (![...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim())) continue;
  const [dark, light] = [getComputedStyle(element).color, ground(element)].map(luminance).sort((a, b) => a - b);
  const contrast = (light + 0.05) / (dark + 0.05);
  if (contrast < 4.5) faults.push(`${name} has a contrast of ${contrast.toFixed(2)}`);
}
return faults;
"""
SETTLED = "return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => requestAnimationFrame(done))))"


def faults(browser):
    """Those of the page that is open, at several widths and in both themes."""
    found = []
    for width, themes in THEMES_BY_WIDTH.items():
        browser.resize(width)
        browser.run(SETTLED)
        for theme in themes:
            browser.prefer(theme)
            found += [f"{width} px, {theme}: {fault}" for fault in browser.run(FAULTS)]
    return found
