/** Runs before every test file, so that each property test draws the same cases on every run with the same seed. */
import * as fc from 'fast-check'
import { testSeed } from './soak.ts'

fc.configureGlobal({ seed: testSeed })
