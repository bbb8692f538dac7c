// @ts-check
// The project's addresses. The source holds none: they come from the variables of a build.
import { parseSiteUrl } from '../../node-core/contract/site.ts'

/**
 * @param {NodeJS.ProcessEnv} environment
 * @param {string} name
 */
function addressIn(environment, name) {
  const text = environment[name]
  if (!text) return undefined
  const address = parseSiteUrl(text)
  if (!address) throw new Error(`${name} must be an https address without a query or fragment.`)
  return address
}

/** @param {NodeJS.ProcessEnv} environment */
export const siteUrlOf = (environment) => addressIn(environment, 'VIVIM_SITE_URL')

/**
 * The GitHub repository whose releases hold the packages.
 * @param {NodeJS.ProcessEnv} environment
 */
export const repositoryUrlOf = (environment) => addressIn(environment, 'VIVIM_REPOSITORY_URL')
