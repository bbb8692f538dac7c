/** SeaweedFS as an S3 service on loopback, with one bucket and telemetry off. */
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AwsClient } from 'aws4fetch'
import { createService, freePort, programPath } from '../../../resources/cluster/service.ts'

export async function startSeaweedFs() {
  await using cleanup = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'vivim-s3-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const credentials = { accessKeyId: 'vivim', secretAccessKey: randomBytes(16).toString('hex'), region: 'us-east-1' }
  const client = new AwsClient({ ...credentials, service: 's3', retries: 0 })
  const port = await freePort()
  const url = `http://127.0.0.1:${port}/blobs`
  const args = ['server', `-dir=${folder}`, '-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-master.telemetry=false']
  args.push('-master.volumeSizeLimitMB=256', '-volume.minFreeSpace=0', '-volume.preStopSeconds=0')
  args.push('-s3', `-s3.port=${port}`, '-s3.port.iceberg=0', `-s3.port.grpc=${await freePort()}`)
  for (const part of ['master', 'volume', 'filer'])
    args.push(`-${part}.port=${await freePort()}`, `-${part}.port.grpc=${await freePort()}`)
  const service = createService({
    program: programPath('weed'),
    args,
    cwd: folder,
    logFile: join(folder, 'log'),
    env: { HOME: folder, AWS_ACCESS_KEY_ID: credentials.accessKeyId, AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey },
    async ready() {
      await (await client.fetch(url, { method: 'PUT' })).text()
      return (await client.fetch(`${url}/ready`, { method: 'PUT', body: 'x'.repeat(5000) })).ok
    },
  })
  cleanup.defer(() => service.kill())
  await service.start()
  const started = cleanup.move()
  return { bucket: { url, ...credentials }, client, service, [Symbol.asyncDispose]: () => started.disposeAsync() }
}
