/**
 * The groups of the release suite. `tests` matches a test's path below `tests/`, and the first group that matches has it.
 * `sources` matches the files whose changes call for a run of the group.
 */
export const releaseGroups = {
  'releases': {
    tests: /^(network\/releases\/|compat\/(computers|delta-chat|mail|projects|recall)\.)/,
    sources:
      /^(package-lock\.json|node-core\/(crypto|log|network|social|account\/sync|base\/(cache|records))\/|.*\/(tables|migrations)\.ts$)/,
  },
  'delta-chat': {
    tests: /^network\/delta-chat\//,
    sources: /^(node-core\/(social\/delta-chat|(network|adapters)\/mail)|tests\/kit\/mail)\//,
  },
  'mail': {
    tests: /^network\/(mail|delivery|computers)\//,
    sources: /^(node-core\/(network\/(delivery|mail|computers)|adapters\/mail|social\/(invites|reconcile))|tests\/kit\/mail)\//,
  },
  'network': {
    tests: /^network\//,
    sources: /^(node-core\/(network|app\/network|adapters\/(libp2p|peer-http|tunnel|upnp|web|x509))|tests\/kit\/network)\//,
  },
  'cluster': {
    tests: /^(cluster\/|system\/(cluster-|postgres|redis|s3))/,
    sources:
      /(^node-core\/(\w+\/cluster|operations\/hosting|adapters\/(\w+-postgres|redis|blobs-s3))\/|\/(tables|migrations)\.ts$)/,
  },
  'agents': {
    tests: /^system\/(agent|authors|recall|followed-session)/,
    sources:
      /^node-core\/(assistants|library\/(sessions|projects|imports\/(watching|formats))|bin\/(client|commands\/library))\//,
  },
  'system': {
    tests: /^(system|package)\//,
    sources:
      /^(package-lock\.json|resources\/(deploy|package|scripts)\/|node-core\/(bin|config|http|operations|app\/(restore|storage|workers))\/)/,
  },
  'desktop': {
    tests: /^(desktop|electron)\//,
    sources: /^(main|preload|resources\/(package|scripts)|node-core\/\w+\/desktop|tests\/(electron|kit\/desktop))\//,
  },
  'screens': {
    tests: /^dom\//,
    sources: /^(renderer|node-core\/(view|contract\/api)|tests\/kit\/dom)\//,
  },
  'browser': {
    tests: /^e2e\//,
    sources: /^(renderer|node-core\/(view|render|contract\/api)|tests\/kit\/browser)\//,
  },
} as const satisfies Record<string, { tests: RegExp; sources: RegExp }>

export type ReleaseGroup = keyof typeof releaseGroups
