/** Stands in for the types of highlight.js in the node's project, where the real ones would add the DOM's globals. */
export type LanguageFn = unknown
