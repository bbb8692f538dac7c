/** Runs Bluesky's PDS, or the in-memory PLC directory that it needs, on loopback. Arguments: the install folder, `pds` or `plc`. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

interface Service {
  app: { listen(port: number, host?: string): unknown }
  start(): Promise<unknown>
}

const [folder = '', which] = process.argv.slice(2)
const installed = createRequire(join(folder, 'package.json'))

async function create(): Promise<Service> {
  if (which === 'plc') {
    const { PlcServer, Database } = installed('@did-plc/server')
    return PlcServer.create({ db: Database.mock(), port: Number(process.env.PORT) })
  }
  const { PDS } = await import(pathToFileURL(installed.resolve('@atproto/pds')).href)
  return PDS.fromEnv()
}

const service = await create()
// Neither server has a setting for its listening address.
const { listen } = service.app
service.app.listen = (port) => listen.call(service.app, port, '127.0.0.1')
await service.start()
process.once('disconnect', () => process.exit(0))
process.send?.('ready')
