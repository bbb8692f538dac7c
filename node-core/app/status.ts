/** Wires up the node's status, disk usage and metrics. */

import type { ContextWith } from '../base/feature.ts'
import type { Did } from '../contract/ids.ts'
import { isLoopbackAddress } from '../http/hosts.ts'
import { stagedBytes } from '../library/imports/staged.ts'
import { withKnownDamage } from '../operations/admin/integrity.ts'
import { statusHandlers } from '../operations/admin/status.ts'
import type { Blobs } from '../ports/blobs.ts'
import { commandOptions } from './command-options.ts'
import type { Imports } from './imports.ts'
import { registerMetrics } from './monitoring.ts'
import type { NodeUrls } from './network/reachable-addresses.ts'
import { stagingDirectory } from './storage/files.ts'
import type { StoreWith } from './storage/store.ts'
import type { Sync } from './sync.ts'

interface StatusDeps {
  store: StoreWith<
    | 'accountDeps'
    | 'accountOf'
    | 'clock'
    | 'config'
    | 'integrity'
    | 'keychain'
    | 'keyring'
    | 'keysOf'
    | 'missing'
    | 'operations'
    | 'reader'
    | 'started'
    | 'startedMonotonic'
    | 'writer'
  >
  blobs: Blobs
  imports: Pick<Imports, 'jobs'>
  sync: Pick<Sync, 'following' | 'clocks'>
  urls: NodeUrls
}

export function createStatus(
  { metrics, host, instance, problems }: ContextWith<'host' | 'instance' | 'metrics' | 'problems'>,
  { store, blobs, imports, sync, urls }: StatusDeps,
) {
  const { config, reader, writer, keysOf, clock, keyring, keychain, missing, accountDeps, started, integrity } = store
  registerMetrics(metrics, store, imports, sync)
  const optionsFor = (did: Did): string => commandOptions(config, keyring.accounts.length + missing.length > 1 ? did : undefined)
  return {
    optionsFor,
    handlers: {
      'doctor.proxy': async () => ({ publicUrl: config.publicUrl ?? null, trustedProxies: [...config.trustedProxies] }),
      ...statusHandlers({
        reader,
        writer,
        keysOf,
        clock,
        host,
        keychain,
        blobs,
        missing,
        accountDeps,
        started,
        startedMonotonic: store.startedMonotonic,
        integrity: (account) => withKnownDamage(integrity(), { reader, problems }, account),
        onPhraseConfirmed: problems.changed,
        jobs: imports.jobs,
        instance: instance.did,
        find: store.accountOf,
        version: config.version,
        address: urls.local,
        get reach() {
          const isLoopback = urls.host() === 'localhost' || isLoopbackAddress(urls.host())
          return isLoopback && config.names.length === 0 && !config.publicUrl && !urls.tunnel() ? 'machine' : 'network'
        },
        nodes: sync.following.list,
        commandOptions: optionsFor,
        clockTrouble: sync.clocks.troubleOf,
        stagingBytes: (account) => stagedBytes(reader, stagingDirectory(config.dataDirectory), account),
      }),
    },
  }
}
