// Must run before any schema is created, or Zod tries `new Function`, which the CSP blocks.
Reflect.set(globalThis, '__zod_globalConfig', { jitless: true })
