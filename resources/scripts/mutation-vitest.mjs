// @ts-check
// Vitest's settings for `mutation.mjs`: one test file, in Stryker's copy of the project.
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    include: [process.env['VIVIM_MUTATION_TEST'] ?? ''],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    globalSetup: './tests/kit/throwaway-home.ts',
    setupFiles: ['./tests/kit/quick-imports.ts', './tests/kit/seed-properties.ts'],
    // Stryker stops a mutant that hangs. A test that timed out on a busy machine would count as a kill.
    testTimeout: 0,
  },
})
