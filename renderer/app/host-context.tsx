import type { Host } from './host.ts'
import { requiredContext } from './required-context.ts'

/** The desktop or browser host. */
export const [HostProvider, useHost] = requiredContext<Host>('host')
