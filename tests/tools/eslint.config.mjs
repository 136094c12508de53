// The rules for the client for JavaScript, its tests and its benchmark, and for the dashboard.
// tests/tools/lint-javascript runs them from the root.
import js from '@eslint/js';
import globals from 'globals';

const CLIENT = 'src/RestReplicas.JavaScript/**/*.js';
const ON_NODE = ['src/RestReplicas.JavaScript/**/node.js', 'tests/RestReplicas.Benchmarks/*/*.mjs'];
const TESTS = 'tests/RestReplicas.Clients.Tests/javascript/**/*.mjs';
const DASHBOARD = 'src/RestReplicas/wwwroot/dashboard/**/*.js';

/** TypeScript skips a file of the dashboard that does not ask to be checked. */
const typeChecked = {
  create: context => ({
    Program(node) {
      if (!context.sourceCode.text.startsWith('// @ts-check\n')) {
        context.report({ node, message: 'Begin the file with // @ts-check.' });
      }
    },
  }),
};

export default [
  {
    ignores: [ // older than these rules
      'src/RestReplicas/wwwroot/dashboard/{start,cluster/*}.js',
      'src/RestReplicas/wwwroot/dashboard/{data/changes,data/days,data/json,shared/names,shared/nodes}.js',
    ],
  },
  {
    files: [CLIENT, TESTS, DASHBOARD, ...ON_NODE],
    languageOptions: { ecmaVersion: 2022, globals: globals['shared-node-browser'] },
    rules: {
      ...js.configs.recommended.rules,
      complexity: ['error', 15],
      curly: 'error',
      eqeqeq: 'error',
      'max-depth': ['error', 4],
      'max-len': ['error', 120],
      'no-nested-ternary': 'error',
      'no-sequences': ['error', { allowInParentheses: false }],
      'no-unused-expressions': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    files: [CLIENT, DASHBOARD],
    rules: {
      'max-lines-per-function': ['error', { max: 60, skipComments: true }],
      'no-restricted-properties': [
        'error',
        { object: 'AbortSignal', property: 'any', message: 'Safari before 17.4 lacks it.' },
        { object: 'URL', property: 'canParse', message: 'Safari before 17 lacks it.' },
      ],
    },
  },
  { files: [...ON_NODE, TESTS], languageOptions: { globals: globals.node } },
  {
    files: [DASHBOARD],
    languageOptions: { ecmaVersion: 2024, globals: globals.browser },
    plugins: { dashboard: { rules: { 'type-checked': typeChecked } } },
    rules: { 'dashboard/type-checked': 'error' },
  },
];
