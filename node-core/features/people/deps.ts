import type { Delivery } from '../../network/delivery/index.ts'
import type { FeatureContext } from '../feature.ts'
import type { Notifications } from '../notifications/index.ts'

export interface PeopleDeps extends FeatureContext {
  delivery: Delivery
  notifications: Notifications
}
