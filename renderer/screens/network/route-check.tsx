/** Tests each route on request, and says what works and what to do. */
import type { ReactNode } from 'react'
import { isUnchecked, networkCheck, type RouteCheck } from '../../../node-core/contract/api/network-check.ts'
import { type Text, useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import css from '../../components/social/social.module.css'
import { useWrite } from '../../queries/write.ts'
import { withCause } from './mail-problem.ts'

function resultOf(check: RouteCheck, text: Text): string {
  const { route, status, problem } = check
  if (isUnchecked(check)) return text('mail.check.unchecked')
  if (status === 'off') return text('mail.check.off')
  if (status === 'ok') return text(route === 'mail' ? 'mail.check.came-back' : 'mail.check.works')
  if (route !== 'mail') return text(`mail.check.failed.${route}`)
  if (problem === 'unused') return text('mail.state.unused')
  return text(`mail.problem.${problem === null || problem === 'refused' || problem === 'other-node' ? 'unreachable' : problem}`)
}

/** The button that runs the check, and its results: all of them, or `only` those of one route. */
export function useRouteCheck(label: string, only?: RouteCheck['route']): { button: ReactNode; results: ReactNode } {
  const text = useText()
  const { run, isPending, answer: report, error } = useWrite(networkCheck['network.check'], { reload: false })
  const checks = report?.checks.filter(({ route }) => route === (only ?? route))
  return {
    button: (
      <Button aria-busy={isPending} onClick={() => run({})}>
        {label}
      </Button>
    ),
    results: (
      <>
        <ErrorNotice error={error} />
        <div role="status" className={css.stack}>
          {isPending && <p className={css.soft}>{text('mail.check.running')}</p>}
          {report && !only && (report.ok || !report.checks.some(isUnchecked)) && (
            <Notice kind={report.ok ? 'note' : 'warning'}>
              <p>{text(report.ok ? 'mail.check.ok' : 'mail.check.none')}</p>
            </Notice>
          )}
          {checks?.map((check) => (
            <p key={`${check.route} ${check.target}`} className={check.status === 'off' ? css.soft : undefined}>
              <strong>{text(`mail.check.route.${check.route}`)}</strong>{' '}
              {check.target && <bdi className={css.soft}>{check.target.replace(/\/p2p\/.*/, '')}</bdi>}
              <br />
              {withCause(resultOf(check, text), check.status === 'failed', check.cause, text)}
            </p>
          ))}
        </div>
      </>
    ),
  }
}

export function CheckRoutes() {
  const { button, results } = useRouteCheck(useText()('mail.check'))
  return (
    <div className={css.stack}>
      <div>{button}</div>
      {results}
    </div>
  )
}
