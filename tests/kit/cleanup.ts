/** Resources that are released when their test or file ends, after the file's own `afterEach` or `afterAll` hooks. */
import { mkdtempSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, onTestFinished } from 'vitest'

function temporaryFolder(atEnd: (remove: () => Promise<void>) => void): string {
  const path = mkdtempSync(join(tmpdir(), 'vivim-test-'))
  atEnd(() => rm(path, { recursive: true, force: true, maxRetries: 5 }))
  return path
}

/** A new folder for the running test. Call it in the test or in `beforeEach`. */
export const testFolder = (): string => temporaryFolder(onTestFinished)

/** A new folder for a whole file. Call it at the top level, above the hooks that use the folder. */
export const fileFolder = (): string => temporaryFolder(afterAll)

/** Disposes of `resource` when the running test ends. Call it in `beforeEach`; a test itself has `await using`. */
export function forTest<Resource extends AsyncDisposable>(resource: Resource): Resource {
  onTestFinished(async () => await resource[Symbol.asyncDispose]())
  return resource
}
