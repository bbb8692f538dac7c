/** A Redis server on loopback. It saves nothing, so a restart empties it. */
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createService, freePort, programPath, type Service } from './service.ts'

export interface Redis extends AsyncDisposable {
  readonly service: Service
  readonly url: string
}

export async function startRedis(options: readonly string[] = []): Promise<Redis> {
  await using cleanup = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'vivim-redis-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const port = await freePort()
  const service = createService({
    program: programPath('redis-server'),
    args: ['--bind', '127.0.0.1', '--port', String(port), '--save', '', '--appendonly', 'no', ...options],
    cwd: folder,
    logFile: join(folder, 'log'),
    async ready() {
      const socket = connect(port, '127.0.0.1')
      try {
        socket.write('PING\r\n')
        return String(await once(socket, 'data', { signal: AbortSignal.timeout(5000) })).startsWith('+PONG')
      } finally {
        socket.destroy()
      }
    },
  })
  cleanup.defer(() => service.kill())
  await service.start()
  const started = cleanup.move()
  return { service, url: `redis://127.0.0.1:${port}`, [Symbol.asyncDispose]: () => started.disposeAsync() }
}
