// Finds the sections that contain all words, ranked by words in the title, then by the exact phrase, then by the shortest title.
// The build generates `sections`.
/* global sections */
const RESULTS_MAX = 30;
const field = document.querySelector('input');
const results = document.getElementById('results');

function search() {
  const words = field.value.toLowerCase().split(/\s+/).filter(Boolean);
  const hits = text => words.filter(word => text.toLowerCase().includes(word)).length;
  const phrase = text => Number(text.toLowerCase().includes(words.join(' ')));
  const result = ([address, title, text]) => {
    const from = Math.max(0, text.lastIndexOf(' ', text.toLowerCase().indexOf(words[0]) - 60));
    return `<p><a href="${new URL(address, document.getElementById('home').href)}">${title}</a><br>${text.slice(from, from + 200)}…</p>`;
  };
  document.querySelector('article').hidden = words.length > 0;
  results.innerHTML = words.length === 0 ? '' : sections
    .filter(([, title, text]) => hits(`${title} ${text}`) === words.length)
    .sort((a, b) => hits(b[1]) - hits(a[1]) || phrase(b[1]) - phrase(a[1]) || phrase(b[2]) - phrase(a[2]) || a[1].length - b[1].length)
    .slice(0, RESULTS_MAX).map(result).join('') || '<p>No section contains all these words.</p>';
}

field.addEventListener('input', search);
results.addEventListener('click', ({target}) => {
  if (target.href) { // the link may point to the current page
    field.value = '';
    search();
  }
});
