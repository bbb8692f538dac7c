/** The cluster options of `vivim serve`. */

import type { SettingOverrides } from '../../cli/context.ts'
import type { Options, Values } from '../../cli/options.ts'
import { validators } from '../../cli/values/validators.ts'
import { option } from './serve-network.ts'

export const clusterOptions = {
  'database-url': option('databaseUrl', 'URL', 'stores everything in PostgreSQL, as one process of a cluster'),
  'database-replica-url': option('databaseReplicaUrl', 'URL', 'in a cluster: a replica for public pages'),
  'master-key-file': option('masterKeyFile', 'FILE', 'in a cluster: the key that protects the accounts’ keys'),
  'blobs-directory': {
    type: 'string',
    value: 'DIR',
    takes: validators.directory,
    summary: 'in a cluster: the folder for files that every process mounts',
  },
  'redis-url': option('redisUrl', 'URL', 'in a cluster: Redis, for notifications, presence and rate limits'),
  'cluster-listen': option('clusterListen', 'HOST:PORT', 'in a cluster: where the other processes reach this one'),
} as const satisfies Options

export const clusterOverrides = (values: Values<typeof clusterOptions>): SettingOverrides => ({
  databaseUrl: values['database-url'],
  databaseReplicaUrl: values['database-replica-url'],
  masterKeyFile: values['master-key-file'],
  blobsDirectory: values['blobs-directory'],
  redisUrl: values['redis-url'],
  clusterListen: values['cluster-listen'],
})
