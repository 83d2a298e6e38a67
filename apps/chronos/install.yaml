refusal: To run Chronos on Marathon, set drover:chronos.placement to marathon.
