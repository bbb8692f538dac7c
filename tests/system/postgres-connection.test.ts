/** The operator's error messages when PostgreSQL is unreachable. The real driver meets a server that only negotiates TLS. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { TLSSocket } from 'node:tls'
import { expect, it } from 'vitest'
import { openPostgresStorage } from '../../node-core/adapters/storage-postgres/storage.ts'
import { freePort } from '../../resources/cluster/service.ts'
import { requiresPrograms } from '../kit/requires.ts'

const open = (port: number) =>
  openPostgresStorage({
    url: `postgresql://vivim@127.0.0.1:${port}/vivim?sslmode=require`,
    migrations: [],
    holder: 'one',
    stallMs: 5000,
    directory: tmpdir(),
  })

it('suggests sslrootcert when the database’s certificate is from a private authority', async (test) => {
  requiresPrograms(test, 'openssl')
  const args = 'req -x509 -newkey ed25519 -nodes -subj /CN=db -keyout - -out -'.split(' ')
  const pem = execFileSync('openssl', args, { stdio: 'pipe' })
  await using server = createServer((socket) =>
    socket.once('data', () => {
      socket.write('S')
      new TLSSocket(socket, { isServer: true, key: pem, cert: pem }).on('error', () => {}).resume()
    }),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  await expect(open((server.address() as AddressInfo).port)).rejects.toMatchObject({
    code: 'unavailable',
    detail: expect.stringMatching(/not from a trusted authority.*sslrootcert/),
  })
})

it('leaves the database’s IP address out of the error message when the connection is refused', async () => {
  const error = await open(await freePort()).catch((reason) => reason)
  expect(error.detail).toContain('The connection was refused')
  expect(error.detail).not.toContain('127.0.0.1')
})
