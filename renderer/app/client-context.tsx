import type { Client } from '../client.ts'
import { requiredContext } from './required-context.ts'

/** The node API client. */
export const [ClientProvider, useClient] = requiredContext<Client>('client')
