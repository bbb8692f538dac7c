import { join } from 'node:path'

/** Environment that lets the Node processes started by tests share compiled code. Node checks each entry against its source. */
export const compileCache: Readonly<Record<string, string>> = {
  NODE_COMPILE_CACHE: join(import.meta.dirname, '../../node_modules/.cache/vivim/compiled'),
}
