/** The messages for a provider's program that is missing or fails. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import type { TunnelProvider } from '../../ports/tunnel.ts'
import { createProxies } from '../web/proxies.ts'
import { cloudflaredProvider } from './hosted.ts'
import { i2pProvider } from './i2p.ts'
import { runProgram } from './program.ts'
import { sshProvider } from './ssh.ts'
import { tailscaleProvider } from './tailscale.ts'
import { torProvider } from './tor.ts'

it('throws “program-missing” with installation instructions when the tunnel program is not installed', async () => {
  const program = { name: 'vivim-no-such-program', args: [], install: 'Run the installer.', onLine: () => true, advice: () => '' }
  await expect(runProgram(program, new AbortController().signal)).rejects.toMatchObject({
    code: 'program-missing',
    message: 'vivim-no-such-program is not installed. Run the installer.',
  })
})

describe.skipIf(process.platform === 'win32').for([
  ['ssh', 'ssh', 'Make sure that “ssh me@example.org” works'],
  ['tor', 'tor', 'Check the settings in'],
  ['i2p', 'i2pd', 'Check the settings in'],
  ['cloudflared', 'cloudflared', 'Check your internet connection'],
  ['tailscale', 'tailscale', 'Make sure that Tailscale is running'],
] as const)('the %s tunnel provider', ([provider, program, remedy]) => {
  let folder: string
  beforeEach(() => {
    folder = testFolder()
    vi.stubEnv('PATH', folder)
  })
  afterEach(async () => {
    vi.unstubAllEnvs()
  })

  it.for([
    ['echo "error while loading shared libraries" >&2; exit 127', 'error while loading shared libraries.'],
    ['exit 3', 'Its exit code was 3.'],
    ['kill -KILL $$', 'It got the signal SIGKILL.'],
  ])(
    'throws an error with the cause and a suggested fix when the tunnel program fails (simulated by the script “%s”)',
    async ([script, cause]) => {
      await writeFile(join(folder, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
      const proxies = createProxies({ torOnly: false })
      const providers: Record<typeof provider, TunnelProvider> = {
        ssh: sshProvider,
        tor: torProvider(folder, proxies),
        i2p: i2pProvider(folder, proxies),
        cloudflared: cloudflaredProvider(folder),
        tailscale: tailscaleProvider,
      }
      const running = providers[provider]({
        settings: { provider, on: true, target: 'me@example.org', url: 'https://vivim.example.org' },
        endpoint: { port: 4000, forward() {} },
        signal: new AbortController().signal,
        warn() {},
        connected() {},
      })
      await expect(running).rejects.toThrow(`${program} stopped. ${cause} ${remedy}`)
    },
  )
})
