/** A single etcd server on loopback. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { answersOk, createService, freePort, programPath } from '../../../resources/cluster/service.ts'

export async function startEtcd(): Promise<{ address: string } & AsyncDisposable> {
  await using cleanup = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'vivim-etcd-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const address = `127.0.0.1:${await freePort()}`
  const peer = `http://127.0.0.1:${await freePort()}`
  const service = createService({
    program: programPath('etcd'),
    args: [
      ...[`--listen-client-urls=http://${address}`, `--advertise-client-urls=http://${address}`],
      ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`, `--initial-cluster=default=${peer}`],
    ],
    cwd: folder,
    logFile: join(folder, 'log'),
    ready: () => answersOk(`http://${address}/health`),
  })
  cleanup.defer(() => service.kill())
  await service.start()
  const started = cleanup.move()
  return { address, [Symbol.asyncDispose]: () => started.disposeAsync() }
}
