/** Runs every worker, native module and cipher once, in a temporary folder and on loopback. */
import { mkdtemp, rm } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemRandom } from '../../adapters/clock.ts'
import { checkOsKeychain } from '../../adapters/keychain-os/self-test.ts'
import { threadEntry } from '../../app/workers/entry.ts'
import { attempt } from '../../contract/attempt.ts'
import { createChecker, type SelfTestReport } from '../../contract/self-test.ts'
import { findPage, findVersion } from '../cli/installed.ts'
import { checkNode } from './node-parts.ts'

/** `program` is the folder of the entry point. */
export async function selfTest(program: string, signal: AbortSignal): Promise<SelfTestReport> {
  const privateFolders = [tmpdir(), join(program, '../..'), attempt(homedir) ?? '']
  const checker = createChecker({ now: () => performance.now(), privateFolders, signal })
  let folder: string | undefined
  await checker.check('temporary folder', [], async () => {
    folder = await mkdtemp(join(tmpdir(), 'vivim-self-test-'))
  })
  await checker.check('keychain', [], () => checkOsKeychain(systemRandom))
  if (folder)
    try {
      await checkNode(checker, folder, findPage(program))
    } finally {
      await rm(folder, { recursive: true, force: true, maxRetries: 5 })
    }
  await checker.check('mail encryption', [], async () => (await import('../../adapters/mail/self-test.ts')).checkMailEncryption())
  await checker.check('ONNX Runtime', [], async () =>
    (await import('../../library/models/installation.ts')).checkModelRuntime(threadEntry('model-process')),
  )
  const transports = () => import('../../adapters/libp2p/self-test.ts')
  await checker.check('QUIC', [], async (limit) => (await transports()).checkQuic(limit))
  await checker.check('WebRTC', [], async (limit) => (await transports()).checkWebRtc(limit))
  const { electron, node } = process.versions
  const runtime = electron ? `Electron ${electron}` : `Node ${node}`
  return checker.report(findVersion(program), `${process.platform} ${process.arch}, ${runtime}`)
}
