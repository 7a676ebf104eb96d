// Colours the code blocks whose language highlight.js knows. Output and diagrams have none, and stay plain.
/* global hljs */
for (const code of document.querySelectorAll('pre > code[class^="language-"]')) {
  if (hljs.getLanguage(code.className.replace('language-', ''))) hljs.highlightElement(code);
}
