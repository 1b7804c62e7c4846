/** Why a string is not a quantity, in Kubernetes' wording. */
import { quantityProblem } from '@k8sop/builders/internal/quantity';

/** @param text A string that `parseQuantity` rejects. */
export function whyNoQuantity(text: string): string {
  const hasSuffix = /^[+-]?\d*(\.\d*)?([eEinumkKMGTP]+([-+]?\d+)?|[-+]\d+)$/.test(text);
  return hasSuffix ? "unable to parse quantity's suffix" : quantityProblem;
}
