import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { defineConfig } from 'vitest/config'
import { sized } from './tests/kit/soak.ts'
import { testFiles } from './tests/kit/suites.ts'

const { unit, ui, dom, programs, isolated, node } = testFiles(
  process.env['VIVIM_SUITE'],
  process.env['VIVIM_GROUPS']?.match(/[^,]+/g) ?? undefined,
)

/** Node loads and runs the code faster than Vite does. */
const withoutVite = { experimental: { viteModuleRunner: false, nodeLoader: false }, setupFiles: ['./tests/kit/quick-imports.ts'] }
/** Importing the code takes longer than most tests, so files share processes. */
const shared = { isolate: false, ...withoutVite }
const longTimeouts = { testTimeout: 480_000, hookTimeout: 480_000 }

export default defineConfig({
  test: {
    pool: 'forks',
    // The extra worker uses the CPU while another waits for a timer or the disk.
    maxWorkers: Math.min(6, availableParallelism() + 1),
    // Node checks each cached entry against its source.
    env: { NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/vivim/compiled') },
    // A shared server tells every project which modules `dom` leaves to Node. Another project then loads those modules twice.
    sharedViteServer: false,
    // In CI this cache always starts empty, so it would only cost time.
    fsModuleCache: !process.env['CI'],
    fsModuleCachePath: join(import.meta.dirname, 'node_modules/.cache/vivim/transformed'),
    // Timeouts detect hangs, not slow machines. In a soak run, a test may do a hundred times the work.
    testTimeout: sized(120_000, longTimeouts.testTimeout),
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    globalSetup: './tests/kit/throwaway-home.ts',
    setupFiles: ['./tests/kit/seed-properties.ts', './tests/kit/threads/quick-threads.ts'],
    reporters: ['default', './tests/kit/counts-reporter.ts'],
    coverage: {
      include: ['node-core/{account,log,network,social}/**/*.ts'],
      exclude: ['**/*.{test,fixture}.ts'],
      reporter: ['text', 'html'],
      skipFull: true,
      reportOnFailure: true,
    },
    projects: [
      { extends: true, test: { name: 'unit', include: unit, ...shared } },
      // These drive a browser or another program.
      { extends: true, test: { name: 'programs', include: programs, ...shared, ...longTimeouts } },
      // These share processes too, but need Vite for JSX and `import.meta.glob`.
      { extends: true, test: { name: 'ui', include: ui, isolate: false } },
      // These show the UI in jsdom. Vite loads the UI, and Node loads the node.
      {
        extends: true,
        test: {
          name: 'dom',
          include: dom,
          isolate: false,
          setupFiles: ['./tests/kit/dom/window.ts'],
          server: { deps: { external: [/\/node-core\/.*\.ts$/] } },
        },
      },
      // Each of these changes global state, and has its own process.
      { extends: true, test: { name: 'isolated', include: isolated, ...withoutVite, ...longTimeouts } },
      // These have their own processes too, and need Vite.
      { extends: true, test: { name: 'node', include: node, ...longTimeouts } },
      // `npm run test:desktop`: the desktop tests in real Electron.
      { extends: true, test: { name: 'desktop', include: ['tests/desktop/*.test.ts'], env: { VIVIM_DESKTOP: 'electron' } } },
    ],
  },
})
