// @ts-check
// Entry point for `npm run dist`, `dist:npm` and `dist:check`. Runs on the pinned Node after a build.
import { fail } from '../scripts/runtime.mjs'
import { distCheck, makeHeadless, makePackages } from './dist.mjs'

/** @type {Record<string, () => Promise<number>>} */
const commands = { check: distCheck, dist: makePackages, npm: makeHeadless }
const command = commands[process.argv[2] ?? ''] ?? fail(`Usage: node run.mjs ${Object.keys(commands).join(' | ')}`)
// electron-builder's exit hook replaces `process.exitCode` with 0.
process.exit(await command())
