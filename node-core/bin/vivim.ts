#!/usr/bin/env node
/** CLI entry point. */
import { enableCompileCache } from 'node:module'
import { join } from 'node:path'

// Cached code runs unchecked, so it is kept in the installation, not in Node's default folder, which all users share. A read-only
// installation has no cache. Neither has the desktop app, which may run only the code in its verified archive.
if (!process.versions['electron']) enableCompileCache(join(import.meta.dirname, '../../node_modules/.cache/vivim/compiled'))
const { main } = await import('./cli/main.ts')
await main(import.meta.dirname)
