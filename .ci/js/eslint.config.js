import js from '@eslint/js';
import globals from 'globals';

export default [js.configs.recommended, {
  languageOptions: {globals: {...globals.browser, uPlot: 'readonly'}},
}, {
  files: ['broker-agent/**/*.js'],
  rules: {
    'no-restricted-properties': ['error', ...['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map(property => ({property, message: 'Use a template, which escapes text.'}))],
  },
}];
